a resource starts after all instances:
  config: |
    clone a-clone a
    order a-then-b a-clone b
  expect:
    summary:
      - Start b ( n1 )
      - Start a:0 ( n2 )
      - Start a:1 ( n1 )
    graph:
      - a-clone start
      - a:0 start n2 <- a-clone start
      - a:1 start n1 <- a-clone start
      - a-clone running <- a-clone start, a:0 start n2, a:1 start n1
      - b start n1 <- a-clone running

a resource stops before all instances:
  config: |
    clone a-clone a meta target-role=Stopped
    order a-then-b a-clone b
  status:
    n1: a, b
    n2: a
  expect:
    summary:
      - Stop b ( n1 ) due to unrunnable a-clone running
      - Stop a:0 ( n1 ) due to node availability
      - Stop a:1 ( n2 ) due to node availability
    graph:
      - b stop n1
      - a-clone stop <- b stop n1
      - a stop n1 <- a-clone stop
      - a stop n2 <- a-clone stop
      - a-clone stopped <- a stop n1, a stop n2, a-clone stop

one active instance keeps the resource after it running:
  config: |
    clone a-clone a
    order a-then-b a-clone b
  status:
    n1: a, b
    n2: a, standby=on
  expect:
    summary:
      - Stop a:1 ( n2 ) due to node availability
    graph:
      - a-clone stop
      - a stop n2 <- a-clone stop
      - a-clone stopped <- a stop n2, a-clone stop

all instances restart with the resource before them:
  config: |
    clone b-clone b
    order a-then-b a b-clone
    order b-then-c b-clone c
  status:
    n1: b
    n2: b, c
  expect:
    summary:
      - Start a ( n1 )
      - Restart c ( n2 ) due to required b-clone running
      - Restart b:0 ( n1 ) due to required a start
      - Restart b:1 ( n2 ) due to required a start
    graph:
      - a start n1
      - c stop n2
      - b-clone stop <- c stop n2
      - b stop n1 <- b-clone stop
      - b stop n2 <- b-clone stop
      - b-clone stopped <- b stop n1, b stop n2, b-clone stop
      - b-clone start <- a start n1, b-clone stopped
      - b start n1 <- b stop n1, b-clone start
      - b start n2 <- b stop n2, b-clone start
      - b-clone running <- b start n1, b start n2, b-clone start
      - c start n2 <- b-clone running, c stop n2

all instances stop with the resource before them:
  config: |
    primitive a Dummy meta target-role=Stopped
    clone b-clone b
    order a-then-b a b-clone
  status:
    n1: a, b
    n2: b
  expect:
    summary:
      - Stop a ( n1 ) due to node availability
      - Stop b:0 ( n1 ) due to required a start
      - Stop b:1 ( n2 ) due to required a start
    graph:
      - b-clone stop
      - b stop n1 <- b-clone stop
      - b stop n2 <- b-clone stop
      - b-clone stopped <- b stop n1, b stop n2, b-clone stop
      - a stop n1 <- b-clone stopped

an ordered clone starts its instances one by one:
  config: |
    node n3
    clone a-clone a meta ordered=true
  expect:
    summary:
      - Start a:0 ( n1 )
      - Start a:1 ( n2 )
      - Start a:2 ( n3 )
    graph:
      - a-clone start
      - a:0 start n1 <- a-clone start
      - a:1 start n2 <- a-clone start, a:0 start n1
      - a:2 start n3 <- a-clone start, a:0 start n1, a:1 start n2
      - a-clone running <- a-clone start, a:0 start n1, a:1 start n2, a:2 start n3
  changed_since_2_1_5: [graph]

an ordered clone stops its instances in reverse:
  config: |
    clone a-clone a meta ordered=true target-role=Stopped
  status:
    n1: a
    n2: a
  expect:
    summary:
      - Stop a:0 ( n1 ) due to node availability
      - Stop a:1 ( n2 ) due to node availability
    graph:
      - a-clone stop
      - a stop n2 <- a-clone stop
      - a stop n1 <- a stop n2, a-clone stop
      - a-clone stopped <- a stop n1, a stop n2, a-clone stop

clone-min lets a resource start with enough instances:
  config: |
    node n3
    clone a-clone a meta clone-min=2
    order a-then-b a-clone b
  status:
    n3: offline
  expect:
    summary:
      - Start b ( n1 )
      - Start a:0 ( n2 )
      - Start a:1 ( n1 )
    graph:
      - a-clone start
      - a:0 start n2 <- a-clone start
      - a:1 start n1 <- a-clone start
      - a-clone running <- a-clone start, a:0 start n2, a:1 start n1
      - clone-one-or-more:a-then-b <- a:0 start n2, a:1 start n1
      - b start n1 <- clone-one-or-more:a-then-b

clone-min blocks a resource with too few instances:
  config: |
    clone a-clone a meta clone-min=2
    order a-then-b a-clone b
  status:
    n2: offline
  expect:
    summary:
      - Start b ( n1 ) due to unrunnable clone-one-or-more:a-then-b (blocked)
      - Start a:0 ( n1 )
    graph:
      - a-clone start
      - a:0 start n1 <- a-clone start
      - a-clone running <- a-clone start, a:0 start n1

a clone-min of 0 waits for the whole clone:
  config: |
    clone a-clone a meta clone-min=0
    order a-then-b a-clone b
  expect:
    summary:
      - Start b ( n1 )
      - Start a:0 ( n2 )
      - Start a:1 ( n1 )
    graph:
      - a-clone start
      - a:0 start n2 <- a-clone start
      - a:1 start n1 <- a-clone start
      - a-clone running <- a-clone start, a:0 start n2, a:1 start n1
      - b start n1 <- a-clone running

require-all=false needs one instance:
  config: |
    clone a-clone a
    <rsc_order id="a-then-b" first="a-clone" then="b" require-all="false"/>
  status:
    n2: offline
  expect:
    summary:
      - Start b ( n1 )
      - Start a:0 ( n1 )
    graph:
      - a-clone start
      - a:0 start n1 <- a-clone start
      - a-clone running <- a-clone start, a:0 start n1
      - clone-one-or-more:a-then-b <- a:0 start n1
      - b start n1 <- clone-one-or-more:a-then-b

an interleaved instance starts after its local partner:
  config: |
    clone a-clone a
    clone b-clone b meta interleave=true
    order a-then-b a-clone b-clone
  expect:
    summary:
      - Start a:0 ( n1 )
      - Start a:1 ( n2 )
      - Start b:0 ( n1 )
      - Start b:1 ( n2 )
    graph:
      - a-clone start
      - a:0 start n1 <- a-clone start
      - a:1 start n2 <- a-clone start
      - a-clone running <- a-clone start, a:0 start n1, a:1 start n2
      - b-clone start <- a-clone running
      - b:0 start n1 <- a:0 start n1, b-clone start
      - b:1 start n2 <- a:1 start n2, b-clone start
      - b-clone running <- b-clone start, b:0 start n1, b:1 start n2

an interleaved instance restarts only with its local partner:
  config: |
    clone a-clone a
    clone b-clone b meta interleave=true
    order a-then-b a-clone b-clone
  status:
    n1: a failed, b
    n2: a, b
  expect:
    summary:
      - Recover a:0 ( n1 )
      - Restart b:0 ( n1 ) due to required a:0 start
    graph:
      - b-clone stop
      - b stop n1 <- b-clone stop
      - b-clone stopped <- b stop n1, b-clone stop
      - a-clone stop <- b-clone stopped
      - a stop n1 <- a-clone stop, b stop n1
      - a-clone stopped <- a stop n1, a-clone stop
      - a-clone start <- a-clone stopped
      - a start n1 <- a stop n1, a-clone start
      - a-clone running <- a start n1, a-clone start
      - b-clone start <- a-clone running, b-clone stopped
      - b start n1 <- a start n1, b stop n1, b-clone start
      - b-clone running <- b start n1, b-clone start

all instances restart unless the later clone is interleaved:
  config: |
    clone a-clone a meta interleave=true
    clone b-clone b
    order a-then-b a-clone b-clone
  status:
    n1: a failed, b
    n2: a, b
  expect:
    summary:
      - Recover a:0 ( n1 )
      - Restart b:0 ( n1 ) due to required a-clone running
      - Restart b:1 ( n2 ) due to required a-clone running

an interleaved instance stops with its local partner:
  config: |
    primitive b Dummy op monitor interval=10s
    clone a-clone a
    clone b-clone b meta interleave=true
    order a-then-b a-clone b-clone
    location a-on-n1 a-clone -inf: n1
  status:
    n1: a, b
    n2: a, b
  expect:
    summary:
      - Stop a:0 ( n1 ) due to node availability
      - Stop b:0 ( n1 )
    graph:
      - b monitor_10000 n2
      - b-clone stop
      - b stop n1 <- b-clone stop
      - b-clone stopped <- b stop n1, b-clone stop
      - a-clone stop <- b-clone stopped
      - b-clone start <- b-clone stopped
      - a stop n1 <- a-clone stop, b stop n1
      - b-clone running <- b-clone start
      - a-clone stopped <- a stop n1, a-clone stop

an interleaved instance cannot start without a local partner:
  config: |
    primitive b Dummy op monitor interval=10s
    clone a-clone a
    clone b-clone b meta interleave=true
    order a-then-b a-clone b-clone
    location a-on-n1 a-clone -inf: n1
  expect:
    summary:
      - Start a:0 ( n2 )
      - Start b:1 ( n2 )
    graph:
      - a-clone start
      - a:0 start n2 <- a-clone start
      - a-clone running <- a-clone start, a:0 start n2
      - b-clone start <- a-clone running
      - b:1 start n2 <- a:0 start n2, b-clone start
      - b-clone running <- b-clone start, b:1 start n2
      - b:1 monitor_10000 n2 <- b:1 start n2

an optional interleaved instance starts without a local partner:
  config: |
    clone a-clone a
    clone b-clone b meta interleave=true
    order a-then-b Optional: a-clone b-clone
    location a-on-n1 a-clone -inf: n1
  expect:
    summary:
      - Start a:0 ( n2 )
      - Start b:0 ( n1 )
      - Start b:1 ( n2 )
    graph:
      - a-clone start
      - a:0 start n2 <- a-clone start
      - a-clone running <- a-clone start, a:0 start n2
      - b-clone start <- a-clone running
      - b:0 start n1 <- b-clone start
      - b:1 start n2 <- a:0 start n2, b-clone start
      - b-clone running <- b-clone start, b:0 start n1, b:1 start n2

a missing partner stops a chain of interleaved instances:
  config: |
    clone a-clone a
    clone b-clone b meta interleave=true
    clone c-clone c meta interleave=true
    order a-then-b a-clone b-clone
    order b-then-c b-clone c-clone
    location a-on-n1 a-clone -inf: n1
  status:
    n1: b, c
    n2: a, b, c
  expect:
    summary:
      - Stop b:0 ( n1 )
      - Stop c:0 ( n1 ) due to unrunnable b:0 start

interleaved instances leave a standby node in reverse order:
  config: |
    clone a-clone a meta interleave=true
    clone b-clone b meta interleave=true
    order a-then-b a-clone b-clone
  status:
    n1: a, b, standby=on
    n2: a, b
  expect:
    summary:
      - Stop a:0 ( n1 ) due to node availability
      - Stop b:0 ( n1 ) due to node availability
    graph:
      - b-clone stop
      - b stop n1 <- b-clone stop
      - b-clone stopped <- b stop n1, b-clone stop
      - a-clone stop <- b-clone stopped
      - a stop n1 <- a-clone stop, b stop n1
      - a-clone stopped <- a stop n1, a-clone stop

a resource starts after the promotion:
  config: |
    clone a-clone a meta promotable=true clone-max=1
    order a-then-b a-clone:promote b:start
  status:
    n1: master-a=10
  expect:
    summary:
      - Start b ( n1 )
      - Promote a:0 ( Stopped -> Promoted n1 )
    graph:
      - a-clone start
      - a:0 start n1 <- a-clone start
      - a-clone running <- a-clone start, a:0 start n1
      - a-clone promote <- a-clone running
      - a:0 promote n1 <- a-clone promote, a:0 start n1
      - a-clone promoted <- a:0 promote n1
      - b start n1 <- a-clone promoted

a resource cannot start without the promotion:
  config: |
    clone a-clone a meta promotable=true
    order a-then-b a-clone:promote b:start
  status:
    n1: a
    n2: a
  expect:
    summary:
      - Start b ( n1 ) due to unrunnable a-clone promoted (blocked)
    graph: []

a switchover stops, demotes, promotes, and starts:
  config: |
    clone a-clone a meta promotable=true
    colocation b-with-a inf: b a-clone:Promoted
    order a-then-b a-clone:promote b:start
  status:
    n1: a promote, b
    n2: a, master-a=10
  expect:
    summary:
      - Move b ( n1 -> n2 )
      - Promote a:1 ( Unpromoted -> Promoted n2 )
      - Demote a:0 ( Promoted -> Unpromoted n1 )
    graph:
      - b stop n1
      - a-clone demote <- b stop n1
      - a demote n1 <- a-clone demote
      - a-clone demoted <- a demote n1, a-clone demote
      - a-clone promote <- a-clone demoted
      - a promote n2 <- a-clone promote
      - a-clone promoted <- a promote n2
      - b start n2 <- a-clone promoted, b stop n1

a promoted instance is demoted before it restarts:
  config: |
    clone b-clone b meta promotable=true clone-max=1
    order a-then-b a b-clone
  status:
    n1: b promote, master-b=10
  expect:
    summary:
      - Start a ( n1 )
      - Restart b:0 ( Promoted n1 ) due to required a start
    graph:
      - a start n1
      - b-clone demote
      - b demote n1 <- b-clone demote
      - b-clone demoted <- b demote n1, b-clone demote
      - b-clone stop <- b-clone demoted
      - b stop n1 <- b demote n1, b-clone stop
      - b-clone stopped <- b stop n1, b-clone stop
      - b-clone start <- a start n1, b-clone demoted, b-clone stopped
      - b start n1 <- b stop n1, b-clone start
      - b-clone running <- b start n1, b-clone start

an unpromoted instance restarts without a demotion:
  config: |
    clone b-clone b meta promotable=true clone-max=1
    order a-then-b a b-clone
  status:
    n1: b
  expect:
    summary:
      - Start a ( n1 )
      - Restart b:0 ( Unpromoted n1 ) due to required a start
    graph:
      - a start n1
      - b-clone stop
      - b stop n1 <- b-clone stop
      - b-clone stopped <- b stop n1, b-clone stop
      - b-clone start <- a start n1, b-clone stopped
      - b start n1 <- b stop n1, b-clone start
      - b-clone running <- b start n1, b-clone start

a stable promoted instance needs no actions:
  config: |
    clone a-clone a meta promotable=true
    order a-then-b a-clone:promote b:start
  status:
    n1: a promote, b, master-a=10
    n2: a
  expect:
    summary: []
    graph: []

an ordered clone promotes its instances one by one:
  config: |
    clone a-clone a meta promotable=true ordered=true promoted-max=2
  status:
    n1: a, master-a=10
    n2: a, master-a=10
  expect:
    summary:
      - Promote a:0 ( Unpromoted -> Promoted n1 )
      - Promote a:1 ( Unpromoted -> Promoted n2 )
    graph:
      - a-clone promote
      - a promote n1 <- a-clone promote
      - a promote n2 <- a promote n1, a-clone promote
      - a-clone promoted <- a promote n1, a promote n2

an ordered clone demotes its instances in reverse:
  config: |
    clone a-clone a meta promotable=true ordered=true promoted-max=2 target-role=Unpromoted
  status:
    n1: a promote
    n2: a promote
  expect:
    summary:
      - Demote a:0 ( Promoted -> Unpromoted n1 )
      - Demote a:1 ( Promoted -> Unpromoted n2 )
    graph:
      - a-clone demote
      - a demote n2 <- a-clone demote
      - a demote n1 <- a demote n2, a-clone demote
      - a-clone demoted <- a demote n1, a demote n2, a-clone demote

an unordered clone demotes its instances in parallel:
  config: |
    clone a-clone a meta promotable=true promoted-max=2 target-role=Unpromoted
  status:
    n1: a promote
    n2: a promote
  expect:
    summary:
      - Demote a:0 ( Promoted -> Unpromoted n1 )
      - Demote a:1 ( Promoted -> Unpromoted n2 )
    graph:
      - a-clone demote
      - a demote n1 <- a-clone demote
      - a demote n2 <- a-clone demote
      - a-clone demoted <- a demote n1, a demote n2, a-clone demote

interleaved instances are promoted in order and demoted in reverse:
  config: |
    clone a-clone a meta promotable=true
    clone b-clone b meta promotable=true interleave=true
    order a-then-b a-clone:promote b-clone:promote
  status:
    n1: a promote, b promote
    n2: a, b, master-a=10, master-b=10
  expect:
    summary:
      - Promote a:1 ( Unpromoted -> Promoted n2 )
      - Demote a:0 ( Promoted -> Unpromoted n1 )
      - Promote b:1 ( Unpromoted -> Promoted n2 )
      - Demote b:0 ( Promoted -> Unpromoted n1 )
    graph:
      - b-clone demote
      - b demote n1 <- b-clone demote
      - b-clone demoted <- b demote n1, b-clone demote
      - a-clone demote <- b-clone demoted
      - a demote n1 <- a-clone demote, b demote n1
      - a-clone demoted <- a demote n1, a-clone demote
      - a-clone promote <- a-clone demoted
      - a promote n2 <- a-clone promote
      - a-clone promoted <- a promote n2
      - b-clone promote <- a-clone promoted, b-clone demoted
      - b promote n2 <- a promote n2, b-clone promote
      - b-clone promoted <- b promote n2

a resource waits for a clone's notifications:
  config: |
    clone a-clone a meta notify=true clone-max=1
    order a-then-b a-clone b
  expect:
    summary:
      - Start b ( n1 )
      - Start a:0 ( n2 )
    graph:
      - a-clone pre_notify_start
      - a-clone confirmed-pre_notify_start <- a-clone pre_notify_start
      - a-clone start <- a-clone confirmed-pre_notify_start
      - a:0 start n2 <- a-clone start
      - a-clone running <- a-clone start, a:0 start n2
      - a-clone post_notify_running <- a-clone confirmed-pre_notify_start, a-clone running
      - a:0 post_notify_start n2 <- a-clone post_notify_running
      - a-clone confirmed-post_notify_running <- a-clone post_notify_running, a:0 post_notify_start n2
      - b start n1 <- a-clone confirmed-post_notify_running

a clone does not wait for an instance that has failed to stop:
  config: |
    clone a-clone a meta target-role=Stopped
  status:
    n1: a failed-stop
    n2: a
  expect:
    summary:
      - Stop a:1 ( n2 ) due to node availability
    graph:
      - a-clone stop
      - a stop n2 <- a-clone stop
      - a-clone stopped <- a stop n2, a-clone stop

clone-min also blocks a resource under an optional ordering:
  config: |
    clone a-clone a meta clone-min=2
    order a-then-b Optional: a-clone b
  status:
    n2: offline
  expect:
    summary:
      - Start b ( n1 ) due to unrunnable clone-one-or-more:a-then-b (blocked)
      - Start a:0 ( n1 )
    graph:
      - a-clone start
      - a:0 start n1 <- a-clone start
      - a-clone running <- a-clone start, a:0 start n1

a resource keeps running while clone-min is met:
  config: |
    clone a-clone a meta clone-min=1
    order a-then-b a-clone b
  status:
    n1: a, b
  expect:
    summary:
      - Start a:1 ( n2 )
    graph:
      - a-clone start
      - a:1 start n2 <- a-clone start
      - a-clone running <- a-clone start, a:1 start n2
      - clone-one-or-more:a-then-b <- a:1 start n2

a resource stops when clone-min is no longer met:
  config: |
    clone a-clone a meta clone-min=2
    order a-then-b a-clone b
  status:
    n1: a, b
    n2: a, standby=on
  expect:
    summary:
      - Stop b ( n1 ) due to unrunnable clone-one-or-more:a-then-b
      - Stop a:1 ( n2 ) due to node availability
    graph:
      - b stop n1
      - a-clone stop <- b stop n1
      - a stop n2 <- a-clone stop
      - a-clone stopped <- a stop n2, a-clone stop
      - a-clone start <- a-clone stopped
      - a-clone running <- a-clone start

an asymmetric ordering leaves promotable instances running:
  config: |
    primitive a Dummy meta target-role=Stopped
    clone b-clone b meta promotable=true
    order a-then-b a b-clone symmetrical=false
  status:
    n1: b promote, master-b=10
    n2: b
  expect:
    summary: []
    graph: []

an instance restarts with the resource before it while another one stops:
  config: |
    clone b-clone b
    order a-then-b a b-clone
  status:
    n1: b, standby=on
    n2: b
  expect:
    summary:
      - Start a ( n2 )
      - Restart b:1 ( n2 ) due to required a start
      - Stop b:0 ( n1 ) due to node availability
    graph:
      - a start n2
      - b-clone stop
      - b stop n1 <- b-clone stop
      - b stop n2 <- b-clone stop
      - b-clone stopped <- b stop n1, b stop n2, b-clone stop
      - b-clone start <- a start n2, b-clone stopped
      - b start n2 <- b stop n2, b-clone start
      - b-clone running <- b start n2, b-clone start

an instance that has failed to stop does not hold up the others' restart:
  config: |
    clone b-clone b
    order a-then-b a b-clone
  status:
    n1: b failed-stop
    n2: b
  expect:
    summary:
      - Start a ( n1 )
      - Restart b:1 ( n2 ) due to required a start
    graph:
      - a start n1
      - b-clone stop
      - b stop n2 <- b-clone stop
      - b-clone stopped <- b stop n2, b-clone stop
      - b-clone start <- a start n1, b-clone stopped
      - b start n2 <- b stop n2, b-clone start
      - b-clone running <- b start n2, b-clone start

an ordered clone starts instances in the order of their numbers:
  config: |
    clone a-clone a meta ordered=true globally-unique=true
  status:
    n1: a:1 failed
    n2: a:0 failed
  expect:
    summary:
      - Recover a:0 ( n2 )
      - Recover a:1 ( n1 )
    graph:
      - a-clone stop
      - a:1 stop n1 <- a-clone stop
      - a:0 stop n2 <- a-clone stop, a:1 stop n1
      - a-clone stopped <- a-clone stop, a:0 stop n2, a:1 stop n1
      - a-clone start <- a-clone stopped
      - a:0 start n2 <- a-clone start, a:0 stop n2
      - a:1 start n1 <- a-clone start, a:0 start n2, a:1 stop n1
      - a-clone running <- a-clone start, a:0 start n2, a:1 start n1

an interleaved instance does not start next to a blocked partner:
  config: |
    clone a-clone a
    clone b-clone b meta interleave=true
    order a-then-b a-clone b-clone
  status:
    n1: a failed-stop
    n2: a
  expect:
    summary:
      - Start b:1 ( n2 )
    graph:
      - b-clone start
      - b:1 start n2 <- b-clone start
      - b-clone running <- b-clone start, b:1 start n2

a promotion is blocked if the clone cannot start:
  config: |
    primitive a Dummy meta target-role=Stopped
    clone b-clone b meta promotable=true clone-max=1
    order a-then-b a b-clone
  status:
    n1: master-b=10
  expect:
    summary:
      - Promote b:0 ( Stopped -> Promoted n1 ) blocked
    graph: []

a failed promoted instance of an interleaved clone is recovered in order:
  config: |
    clone a-clone a meta promotable=true interleave=true
  status:
    n1: a promote failed, master-a=10
    n2: a
  expect:
    summary:
      - Recover a:0 ( Promoted n1 )
    graph:
      - a-clone demote
      - a demote n1 <- a-clone demote
      - a-clone demoted <- a demote n1, a-clone demote
      - a-clone stop <- a-clone demoted
      - a stop n1 <- a demote n1, a-clone stop
      - a-clone stopped <- a stop n1, a-clone stop
      - a-clone start <- a-clone demoted, a-clone stopped
      - a start n1 <- a stop n1, a-clone start
      - a-clone running <- a start n1, a-clone start
      - a-clone promote <- a-clone demoted, a-clone running, a-clone stopped
      - a promote n1 <- a demote n1, a start n1, a-clone promote
      - a-clone promoted <- a promote n1

interleaved groups restart on one node only:
  config: |
    group grp b c
    clone a-clone a
    clone grp-clone grp meta interleave=true
    order a-then-grp a-clone grp-clone
  status:
    n1: a failed, b, c
    n2: a, b, c
  expect:
    summary:
      - Recover a:0 ( n1 )
      - Restart b:0 ( n1 ) due to required a:0 start
      - Restart c:0 ( n1 ) due to required b:0 start
    graph:
      - grp-clone stop
      - grp:0 stop <- grp-clone stop
      - c stop n1 <- grp:0 stop
      - b stop n1 <- c stop n1, grp:0 stop
      - grp:0 stopped <- b stop n1, c stop n1, grp:0 stop
      - grp-clone stopped <- grp-clone stop, grp:0 stopped
      - a-clone stop <- grp-clone stopped
      - a stop n1 <- a-clone stop, grp:0 stopped
      - a-clone stopped <- a stop n1, a-clone stop
      - a-clone start <- a-clone stopped
      - a start n1 <- a stop n1, a-clone start
      - a-clone running <- a start n1, a-clone start
      - grp-clone start <- a-clone running, grp-clone stopped
      - grp:0 start <- a start n1, grp-clone start, grp:0 stopped
      - b start n1 <- b stop n1, grp:0 start
      - c start n1 <- b start n1, c stop n1, grp:0 start
      - grp:0 running <- b start n1, c start n1, grp:0 start
      - grp-clone running <- grp-clone start, grp:0 running

interleaved clones without instances to start need no actions:
  config: |
    clone a-clone a meta target-role=Stopped
    clone b-clone b meta interleave=true target-role=Stopped
    order a-then-b a-clone b-clone
  expect:
    summary: []
    graph: []

interleaved instances that are all withdrawn block the resource after them:
  config: |
    clone a-clone a meta target-role=Stopped
    clone b-clone b meta interleave=true
    order a-then-b a-clone b-clone
    order b-then-c b-clone c
  status:
    n1: a, b, c
  expect:
    summary:
      - Stop c ( n1 ) due to required b-clone running
      - Stop a:0 ( n1 ) due to node availability
      - Stop b:0 ( n1 )
    graph:
      - c stop n1
      - b-clone stop <- c stop n1
      - b stop n1 <- b-clone stop
      - b-clone stopped <- b stop n1, b-clone stop
      - a-clone stop <- b-clone stopped
      - a stop n1 <- a-clone stop, b stop n1
      - a-clone stopped <- a stop n1, a-clone stop

a surplus interleaved instance stops while another one restarts:
  config: |
    clone a-clone a
    clone b-clone b meta interleave=true clone-max=1
    order a-then-b a-clone b-clone
  status:
    n1: a failed, b
    n2: a, b
  expect:
    summary:
      - Recover a:0 ( n1 )
      - Restart b:0 ( n1 ) due to required a:0 start
      - Stop b:1 ( n2 ) due to node availability
    graph:
      - b-clone stop
      - b stop n1 <- b-clone stop
      - b stop n2 <- b-clone stop
      - b-clone stopped <- b stop n1, b stop n2, b-clone stop
      - a-clone stop <- b-clone stopped
      - a stop n1 <- a-clone stop, b stop n1
      - a-clone stopped <- a stop n1, a-clone stop
      - a-clone start <- a-clone stopped
      - a start n1 <- a stop n1, a-clone start
      - a-clone running <- a start n1, a-clone start
      - b-clone start <- a-clone running, b-clone stopped
      - b start n1 <- a start n1, b stop n1, b-clone start
      - b-clone running <- b start n1, b-clone start

an instance without a partner gets no monitor:
  config: |
    primitive b Dummy op monitor interval=10s op monitor interval=20s role=Stopped
    clone a-clone a
    clone b-clone b meta interleave=true
    order a-then-b a-clone b-clone
    location a-on-n1 a-clone -inf: n1
  expect:
    summary:
      - Start a:0 ( n2 )
      - Start b:1 ( n2 )
    graph:
      - a-clone start
      - a:0 start n2 <- a-clone start
      - a-clone running <- a-clone start, a:0 start n2
      - b-clone start <- a-clone running
      - b:1 start n2 <- a:0 start n2, b-clone start
      - b-clone running <- b-clone start, b:1 start n2
      - b:1 monitor_10000 n2 <- b:1 start n2

a stopped promotable clone is not demoted before it starts:
  config: |
    primitive a Dummy op monitor interval=10s
    clone a-clone a meta promotable=true
  status:
    n1: master-a=10
  expect:
    summary:
      - Promote a:0 ( Stopped -> Promoted n1 )
      - Start a:1 ( n2 )
    graph:
      - a-clone start
      - a:0 start n1 <- a-clone start
      - a:1 start n2 <- a-clone start
      - a-clone running <- a-clone start, a:0 start n1, a:1 start n2
      - a:1 monitor_10000 n2 <- a:1 start n2
      - a-clone promote <- a-clone running
      - a:0 promote n1 <- a-clone promote, a:0 start n1
      - a-clone promoted <- a:0 promote n1

an unpromoted instance stops without a demotion:
  config: |
    clone a-clone a meta promotable=true target-role=Stopped
  status:
    n1: a promote
    n2: a
  expect:
    summary:
      - Stop a:0 ( Promoted n1 ) due to node availability
      - Stop a:1 ( Unpromoted n2 ) due to node availability
    graph:
      - a-clone demote
      - a demote n1 <- a-clone demote
      - a-clone demoted <- a demote n1, a-clone demote
      - a-clone stop <- a-clone demoted
      - a stop n1 <- a demote n1, a-clone stop
      - a stop n2 <- a-clone stop
      - a-clone stopped <- a stop n1, a stop n2, a-clone stop

an unpromoted group stops without a demotion:
  config: |
    group grp a b
    clone grp-clone grp meta promotable=true target-role=Stopped clone-max=1
  status:
    n1: a, b
  expect:
    summary:
      - Stop a:0 ( Unpromoted n1 ) due to node availability
      - Stop b:0 ( Unpromoted n1 ) due to node availability
    graph:
      - grp-clone stop
      - grp:0 stop <- grp-clone stop
      - b stop n1 <- grp:0 stop
      - a stop n1 <- b stop n1, grp:0 stop
      - grp:0 stopped <- a stop n1, b stop n1, grp:0 stop
      - grp-clone stopped <- grp-clone stop, grp:0 stopped
