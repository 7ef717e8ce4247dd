members start in order on one node:
  config: |
    group grp a b c
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n1 )
      - Start c ( n1 )
    scores:
      a: n1=0 n2=0
      b: n1=0 n2=-INFINITY
      c: n1=0 n2=-INFINITY
    graph:
      - grp start
      - a start n1 <- grp start
      - b start n1 <- a start n1, grp start
      - c start n1 <- b start n1, grp start
      - grp running <- a start n1, b start n1, c start n1, grp start

members stop in reverse order:
  config: |
    group grp a b c meta target-role=Stopped
  status:
    n1: a, b, c
  expect:
    summary:
      - Stop a ( n1 ) due to node availability
      - Stop b ( n1 ) due to node availability
      - Stop c ( n1 ) due to node availability
    graph:
      - grp stop
      - c stop n1 <- grp stop
      - b stop n1 <- c stop n1, grp stop
      - a stop n1 <- b stop n1, grp stop
      - grp stopped <- a stop n1, b stop n1, c stop n1, grp stop

a group stops completely before it starts elsewhere:
  config: |
    group grp a b
    location grp-on-n2 grp 10: n2
  status:
    n1: a, b
  expect:
    summary:
      - Move a ( n1 -> n2 )
      - Move b ( n1 -> n2 )
    graph:
      - grp stop
      - b stop n1 <- grp stop
      - a stop n1 <- b stop n1, grp stop
      - grp stopped <- a stop n1, b stop n1, grp stop
      - grp start <- grp stopped
      - a start n2 <- a stop n1, grp start
      - b start n2 <- a start n2, b stop n1, grp start
      - grp running <- a start n2, b start n2, grp start

a running group needs no actions:
  config: |
    group grp a b
  status:
    n1: a, b
  expect:
    summary: []
    graph: []

a disabled member stops the later members:
  config: |
    primitive b Dummy meta target-role=Stopped
    group grp a b c
  status:
    n1: a, b, c
  expect:
    summary:
      - Stop b ( n1 ) due to node availability
      - Stop c ( n1 ) due to node availability
    graph:
      - grp stop
      - c stop n1 <- grp stop
      - b stop n1 <- c stop n1, grp stop
      - grp stopped <- b stop n1, c stop n1, grp stop

a failed member restarts the later members:
  config: |
    group grp a b c
  status:
    n1: a, b failed, c
  expect:
    summary:
      - Recover b ( n1 )
      - Restart c ( n1 ) due to required b start
    graph:
      - grp stop
      - c stop n1 <- grp stop
      - b stop n1 <- c stop n1, grp stop
      - grp stopped <- b stop n1, c stop n1, grp stop
      - grp start <- grp stopped
      - b start n1 <- b stop n1, grp start
      - c start n1 <- b start n1, c stop n1, grp start
      - grp running <- b start n1, c start n1, grp start

a member that runs out of turn stops before its predecessor starts:
  config: |
    group grp a b c
  status:
    n1: a, c
  expect:
    summary:
      - Start b ( n1 )
      - Restart c ( n1 ) due to required b start
    graph:
      - grp stop
      - c stop n1 <- grp stop
      - grp stopped <- c stop n1, grp stop
      - grp start <- grp stopped
      - b start n1 <- c stop n1, grp start
      - c start n1 <- b start n1, c stop n1, grp start
      - grp running <- b start n1, c start n1, grp start
  changed_since_2_1_5: [graph]

the stop order skips an inactive member:
  config: |
    group grp a b c meta target-role=Stopped
  status:
    n1: a, c
  expect:
    summary:
      - Stop a ( n1 ) due to node availability
      - Stop c ( n1 ) due to node availability
    graph:
      - grp stop
      - c stop n1 <- grp stop
      - a stop n1 <- c stop n1, grp stop
      - grp stopped <- a stop n1, c stop n1, grp stop

a member that cannot stop blocks the earlier members:
  config: |
    group grp a b meta target-role=Stopped
  status:
    n1: a, b failed-stop
  expect:
    summary:
      - Stop a ( n1 ) due to node availability (blocked)
    graph:
      - grp stop

a member that cannot start blocks the later members:
  config: |
    group grp a b c
    primitive d Dummy meta target-role=Stopped
    order d-then-b d b
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n1 ) due to unrunnable d start (blocked)
      - Start c ( n1 ) due to unrunnable b start (blocked)
    graph:
      - grp start
      - a start n1 <- grp start

a group's location score counts once:
  config: |
    group grp a b c
    location grp-on-n2 grp 10: n2
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n2 )
      - Start c ( n2 )
    scores:
      a: n1=0 n2=10
      b: n1=-INFINITY n2=0
      c: n1=-INFINITY n2=0

a group's location allows all members in an opt-in cluster:
  config: |
    property symmetric-cluster=false
    group grp a b
    location grp-on-n2 grp 10: n2
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n2 )
    scores:
      a: n2=10
      b: n2=0

a ban on one member moves the group:
  config: |
    group grp a b
    location b-on-n1 b -inf: n1
  status:
    n1: a, b
  expect:
    summary:
      - Move a ( n1 -> n2 )
      - Move b ( n1 -> n2 )
    scores:
      a: n1=-INFINITY n2=0
      b: n1=-INFINITY n2=0

a noncritical member stops instead of moving the group:
  config: |
    primitive b Dummy meta critical=false
    group grp a b
    location b-on-n1 b -inf: n1
  status:
    n1: a, b
  expect:
    summary:
      - Stop b ( n1 ) due to node availability
    scores:
      a: n1=0 n2=0
      b: n1=-INFINITY n2=-INFINITY

an unordered group starts and stops its members in parallel:
  config: |
    group grp a b meta ordered=false
    location grp-on-n2 grp 10: n2
  status:
    n1: a, b
  expect:
    summary:
      - Move a ( n1 -> n2 )
      - Move b ( n1 -> n2 )
    graph:
      - grp stop
      - a stop n1 <- grp stop
      - b stop n1 <- grp stop
      - grp stopped <- a stop n1, b stop n1, grp stop
      - grp start <- grp stopped
      - a start n2 <- a stop n1, grp start
      - b start n2 <- b stop n1, grp start
      - grp running <- a start n2, b start n2, grp start

a blocked unordered group starts no member:
  config: |
    group grp a b meta ordered=false
    primitive c Dummy meta target-role=Stopped
    order c-then-grp c grp
  expect:
    summary:
      - Start a ( n1 ) due to unrunnable c start (blocked)
      - Start b ( n1 ) due to unrunnable c start (blocked)
    graph: []

each member of a noncolocated group gets the location score:
  config: |
    group grp a b meta collocated=false
    location grp-on-n2 grp 10: n2
    location b-on-n1 b 20: n1
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n1 )
    scores:
      a: n1=0 n2=10
      b: n1=20 n2=10

a dependent group follows its primary with its first member:
  config: |
    group grp a b
    colocation grp-with-c 50: grp c
    location c-on-n2 c 10: n2
  expect:
    summary:
      - Start c ( n2 )
      - Start a ( n2 )
      - Start b ( n2 )
    scores:
      c: n1=0 n2=10
      a: n1=0 n2=50
      b: n1=-INFINITY n2=0

a primary takes on the preferences of all members:
  config: |
    group grp a b c
    colocation grp-with-d inf: grp d
    location a-on-n2 a 1: n2
    location b-on-n2 b 10: n2
    location c-on-n2 c 100: n2
  expect:
    summary:
      - Start d ( n2 )
      - Start a ( n2 )
      - Start b ( n2 )
      - Start c ( n2 )
    scores:
      d: n1=0 n2=111
      a: n1=-INFINITY n2=111
      b: n1=-INFINITY n2=110
      c: n1=-INFINITY n2=100

a group's preference reaches each of its primaries:
  config: |
    group grp a b
    colocation grp-with-c inf: grp c
    colocation grp-with-d inf: grp d
    location grp-on-n2 grp 10: n2
  expect:
    summary:
      - Start c ( n2 )
      - Start d ( n2 )
      - Start a ( n2 )
      - Start b ( n2 )
    scores:
      c: n1=0 n2=10
      d: n1=0 n2=10
      a: n1=-INFINITY n2=10
      b: n1=-INFINITY n2=0

a group takes on a dependent's preference once:
  config: |
    group grp a b c
    colocation d-with-grp inf: d grp
    location d-on-n2 d 10: n2
  expect:
    summary:
      - Start d ( n2 )
      - Start a ( n2 )
      - Start b ( n2 )
      - Start c ( n2 )
    scores:
      a: n1=0 n2=10
      b: n1=-INFINITY n2=10
      c: n1=-INFINITY n2=10
      d: n1=-INFINITY n2=10

a mandatory dependent needs the whole group:
  config: |
    primitive c Dummy meta target-role=Stopped
    group grp a b c
    colocation d-with-grp inf: d grp
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n1 )
    scores:
      a: n1=0 n2=0
      b: n1=0 n2=-INFINITY
      c: n1=-INFINITY n2=-INFINITY
      d: n1=-INFINITY n2=-INFINITY

an optional dependent needs only the first member:
  config: |
    primitive b Dummy meta target-role=Stopped
    group grp a b
    colocation c-with-grp 50: c grp
  expect:
    summary:
      - Start c ( n1 )
      - Start a ( n1 )
    scores:
      a: n1=0 n2=0
      b: n1=-INFINITY n2=-INFINITY
      c: n1=50 n2=0

a dependent of one member does not need the later members:
  config: |
    primitive c Dummy meta target-role=Stopped
    group grp b c
    colocation a-with-b inf: a b
    location a-on-n2 a 10: n2
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n2 )
    scores:
      b: n1=0 n2=20
      c: n1=-INFINITY n2=-INFINITY
      a: n1=-INFINITY n2=10
  changed_since_2_1_5: [scores]

a later member's colocation places the whole group:
  config: |
    group grp a b
    colocation b-with-c inf: b c
    location c-on-n2 c 10: n2
  expect:
    summary:
      - Start c ( n2 )
      - Start a ( n2 )
      - Start b ( n2 )
    scores:
      c: n1=0 n2=10
      a: n1=-INFINITY n2=0
      b: n1=-INFINITY n2=0
  changed_since_2_1_5: [summary, scores]

the primary of a later member takes on the group's location:
  config: |
    group grp a b
    colocation b-with-c inf: b c
    location grp-on-n2 grp 10: n2
  expect:
    summary:
      - Start c ( n2 )
      - Start a ( n2 )
      - Start b ( n2 )
    scores:
      c: n1=0 n2=10
      a: n1=-INFINITY n2=10
      b: n1=-INFINITY n2=0
  changed_since_2_1_5: [summary, scores]

the primary of the first member takes on the group's location once:
  config: |
    group grp a b
    colocation a-with-c inf: a c
    location grp-on-n2 grp 10: n2
  expect:
    summary:
      - Start c ( n2 )
      - Start a ( n2 )
      - Start b ( n2 )
    scores:
      c: n1=0 n2=10
      a: n1=-INFINITY n2=10
      b: n1=-INFINITY n2=0

a member behind an unmanaged one applies the group's mandatory colocations:
  config: |
    primitive a Dummy meta is-managed=false
    group grp a b
    colocation grp-with-c inf: grp c
    location c-on-n1 c -inf: n1
  status:
    n1: a, b
  expect:
    summary:
      - Start c ( n2 )
      - Stop b ( n1 ) due to node availability
    scores:
      c: n1=-INFINITY n2=0
      a: n1=-INFINITY n2=0
      b: n1=-INFINITY n2=-INFINITY

a member behind an unmanaged one ignores the group's optional colocations:
  config: |
    primitive a Dummy meta is-managed=false
    group grp a b
    colocation grp-with-c 50: grp c
  status:
    n1: a, b, c
  expect:
    summary: []
    scores:
      c: n1=50 n2=0
      a: n1=INFINITY n2=0
      b: n1=0 n2=-INFINITY

each member of a noncolocated group prefers an optional primary:
  config: |
    group grp a b meta collocated=false
    colocation grp-with-c 50: grp c
    location c-on-n2 c 10: n2
  expect:
    summary:
      - Start c ( n2 )
      - Start a ( n2 )
      - Start b ( n1 )
    scores:
      c: n1=0 n2=10
      a: n1=0 n2=50
      b: n1=0 n2=0

an optional dependent prefers each member of a noncolocated group:
  config: |
    group grp a b meta collocated=false
    colocation c-with-grp 50: c grp
  expect:
    summary:
      - Start c ( n1 )
      - Start a ( n1 )
      - Start b ( n2 )
    scores:
      a: n1=0 n2=0
      b: n1=0 n2=0
      c: n1=50 n2=50

a mandatory colocation with a noncolocated group is ignored:
  config: |
    group grp a b meta collocated=false
    colocation c-with-grp inf: c grp
  expect:
    summary:
      - Start c ( n1 )
      - Start a ( n1 )
      - Start b ( n2 )
    scores:
      a: n1=0 n2=0
      b: n1=0 n2=0
      c: n1=0 n2=0

groups in a colocation loop run together:
  config: |
    group grp a b
    group other c d
    colocation grp-with-other inf: grp other
    colocation other-with-grp inf: other grp
    location grp-on-n2 grp 10: n2
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n2 )
      - Start c ( n2 )
      - Start d ( n2 )
    scores:
      c: n1=0 n2=10
      d: n1=-INFINITY n2=20
      a: n1=-INFINITY n2=50
      b: n1=-INFINITY n2=80
  changed_since_2_1_5: [scores]

a resource starts after the whole group and stops before it:
  config: |
    group grp a b
    order grp-then-c grp c
    location grp-on-n2 grp 10: n2
  status:
    n1: a, b, c
  expect:
    summary:
      - Restart c ( n1 ) due to required grp running
      - Move a ( n1 -> n2 )
      - Move b ( n1 -> n2 )
    graph:
      - c stop n1
      - grp stop <- c stop n1
      - b stop n1 <- grp stop
      - a stop n1 <- b stop n1, grp stop
      - grp stopped <- a stop n1, b stop n1, grp stop
      - grp start <- grp stopped
      - a start n2 <- a stop n1, grp start
      - b start n2 <- a start n2, b stop n1, grp start
      - grp running <- a start n2, b start n2, grp start
      - c start n1 <- c stop n1, grp running

a group restarts with the resource before it:
  config: |
    group grp b c
    order a-then-grp a grp
    location grp-on-n1 grp 10: n1
  status:
    n1: a failed, b, c
  expect:
    summary:
      - Recover a ( n1 )
      - Restart b ( n1 ) due to required a start
      - Restart c ( n1 ) due to required b start
    graph:
      - grp stop
      - c stop n1 <- grp stop
      - b stop n1 <- c stop n1, grp stop
      - grp stopped <- b stop n1, c stop n1, grp stop
      - a stop n1 <- grp stopped
      - a start n1 <- a stop n1
      - grp start <- a start n1, grp stopped
      - b start n1 <- b stop n1, grp start
      - c start n1 <- b start n1, c stop n1, grp start
      - grp running <- b start n1, c start n1, grp start

a group stops with the resource before it:
  config: |
    primitive a Dummy meta target-role=Stopped
    group grp b c
    order a-then-grp a grp
  status:
    n1: a, b, c
  expect:
    summary:
      - Stop a ( n1 ) due to node availability
      - Stop b ( n1 ) due to required a start
      - Stop c ( n1 ) due to required b stop
    graph:
      - grp stop
      - c stop n1 <- grp stop
      - b stop n1 <- c stop n1, grp stop
      - grp stopped <- b stop n1, c stop n1, grp stop
      - a stop n1 <- grp stopped

an incomplete group blocks the resource after it:
  config: |
    primitive b Dummy meta target-role=Stopped
    group grp a b
    order grp-then-c grp c
  expect:
    summary:
      - Start c ( n1 ) due to unrunnable grp running (blocked)
      - Start a ( n2 )
    graph:
      - grp start
      - a start n2 <- grp start

a group stops with the group before it:
  config: |
    group grp a b meta target-role=Stopped
    group other c d
    order grp-then-other grp other
  status:
    n1: a, b, c, d
  expect:
    summary:
      - Stop a ( n1 ) due to node availability
      - Stop b ( n1 ) due to node availability
      - Stop c ( n1 ) due to unrunnable grp running
      - Stop d ( n1 ) due to required c start
    graph:
      - other stop
      - d stop n1 <- other stop
      - c stop n1 <- d stop n1, other stop
      - other stopped <- c stop n1, d stop n1, other stop
      - grp stop <- other stopped
      - b stop n1 <- grp stop
      - a stop n1 <- b stop n1, grp stop
      - grp stopped <- a stop n1, b stop n1, grp stop

each instance of a cloned group stays on its node:
  config: |
    group grp a b
    clone grp-clone grp
  status:
    n2: a, b
  expect:
    summary:
      - Start a:1 ( n1 )
      - Start b:1 ( n1 )
    scores:
      a:0: n1=0 n2=2
      b:0: n1=-INFINITY n2=1
      a:1: n1=0 n2=-INFINITY
      b:1: n1=0 n2=-INFINITY

members are promoted in order and demoted in reverse:
  config: |
    group grp a b
    clone grp-clone grp meta promotable=true
  status:
    n1: a promote, b promote
    n2: a, b, master-a=10, master-b=10
  expect:
    summary:
      - Promote a:1 ( Unpromoted -> Promoted n2 )
      - Promote b:1 ( Unpromoted -> Promoted n2 )
      - Demote a:0 ( Promoted -> Unpromoted n1 )
      - Demote b:0 ( Promoted -> Unpromoted n1 )
    graph:
      - grp-clone demote
      - grp:0 demote <- grp-clone demote
      - b demote n1 <- grp:0 demote
      - a demote n1 <- b demote n1, grp:0 demote
      - grp:0 demoted <- a demote n1, b demote n1
      - grp-clone demoted <- grp-clone demote, grp:0 demoted
      - grp-clone promote <- grp-clone demoted
      - grp:1 promote <- grp-clone promote
      - a promote n2 <- grp:1 promote
      - b promote n2 <- a promote n2, grp:1 promote
      - grp:1 promoted <- a promote n2, b promote n2
      - grp-clone promoted <- grp:1 promoted

an unordered group promotes its members in parallel:
  config: |
    group grp a b meta ordered=false
    clone grp-clone grp meta promotable=true clone-max=1
  status:
    n1: a, b, master-a=10, master-b=10
  expect:
    summary:
      - Promote a:0 ( Unpromoted -> Promoted n1 )
      - Promote b:0 ( Unpromoted -> Promoted n1 )
    graph:
      - grp-clone promote
      - grp:0 promote <- grp-clone promote
      - a promote n1 <- grp:0 promote
      - b promote n1 <- grp:0 promote
      - grp:0 promoted <- a promote n1, b promote n1
      - grp-clone promoted <- grp:0 promoted

an active group is not affected by a blocked asymmetric ordering:
  config: |
    primitive a Dummy meta target-role=Stopped
    group grp b c
    order a-then-grp a grp symmetrical=false
  status:
    n1: b, c
  expect:
    summary: []
    graph: []

an unordered group restarts with the resource before it:
  config: |
    group grp b c meta ordered=false
    order a-then-grp a grp
  status:
    n2: b, c
  expect:
    summary:
      - Start a ( n1 )
      - Restart b ( n2 ) due to required a start
      - Restart c ( n2 ) due to required a start
    graph:
      - a start n1
      - grp stop
      - b stop n2 <- grp stop
      - c stop n2 <- grp stop
      - grp stopped <- b stop n2, c stop n2, grp stop
      - grp start <- a start n1, grp stopped
      - b start n2 <- b stop n2, grp start
      - c start n2 <- c stop n2, grp start
      - grp running <- b start n2, c start n2, grp start

an unordered group recovers one member:
  config: |
    group grp a b meta ordered=false
    order grp-then-c grp c
  status:
    n1: c
    n2: a failed, b
  expect:
    summary:
      - Restart c ( n1 ) due to required grp running
      - Recover a ( n2 )
    graph:
      - c stop n1
      - grp stop <- c stop n1
      - a stop n2 <- grp stop
      - grp stopped <- a stop n2, grp stop
      - grp start <- grp stopped
      - a start n2 <- a stop n2, grp start
      - grp running <- a start n2, grp start
      - c start n1 <- c stop n1, grp running

an unordered group starts a missing member:
  config: |
    group grp a b meta ordered=false
  status:
    n1: a
  expect:
    summary:
      - Start b ( n1 )
    graph:
      - grp start
      - b start n1 <- grp start
      - grp running <- b start n1, grp start

a failed last member restarts the resource after the group:
  config: |
    group grp a b
    order grp-then-c grp c
  status:
    n1: c
    n2: a, b failed
  expect:
    summary:
      - Restart c ( n1 ) due to required grp running
      - Recover b ( n2 )
    graph:
      - c stop n1
      - grp stop <- c stop n1
      - b stop n2 <- grp stop
      - grp stopped <- b stop n2, grp stop
      - grp start <- grp stopped
      - b start n2 <- b stop n2, grp start
      - grp running <- b start n2, grp start
      - c start n1 <- c stop n1, grp running

a failed first member restarts the group after it:
  config: |
    group grp a b
    group other c d
    order grp-then-other grp other
  status:
    n1: a failed, b
    n2: c, d
  expect:
    summary:
      - Recover a ( n1 )
      - Restart b ( n1 ) due to required a start
      - Restart c ( n2 ) due to required grp running
      - Restart d ( n2 ) due to required c start
    graph:
      - other stop
      - d stop n2 <- other stop
      - c stop n2 <- d stop n2, other stop
      - other stopped <- c stop n2, d stop n2, other stop
      - grp stop <- other stopped
      - b stop n1 <- grp stop
      - a stop n1 <- b stop n1, grp stop
      - grp stopped <- a stop n1, b stop n1, grp stop
      - grp start <- grp stopped
      - a start n1 <- a stop n1, grp start
      - b start n1 <- a start n1, b stop n1, grp start
      - grp running <- a start n1, b start n1, grp start
      - other start <- grp running, other stopped
      - c start n2 <- c stop n2, other start
      - d start n2 <- c start n2, d stop n2, other start
      - other running <- c start n2, d start n2, other start

a disabled last member stops the resource after the group:
  config: |
    primitive b Dummy meta target-role=Stopped
    group grp a b
    order grp-then-c grp c
  status:
    n1: c
    n2: a, b
  expect:
    summary:
      - Stop c ( n1 ) due to unrunnable grp running
      - Stop b ( n2 ) due to node availability
    graph:
      - c stop n1
      - grp stop <- c stop n1
      - b stop n2 <- grp stop
      - grp stopped <- b stop n2, grp stop

the later members restart if the first one is inactive:
  config: |
    group grp a b c
  status:
    n1: b, c
  expect:
    summary:
      - Start a ( n1 )
      - Restart b ( n1 ) due to required a start
      - Restart c ( n1 ) due to required b start
    graph:
      - grp stop
      - c stop n1 <- grp stop
      - b stop n1 <- c stop n1, grp stop
      - grp stopped <- b stop n1, c stop n1, grp stop
      - grp start <- grp stopped
      - a start n1 <- b stop n1, grp start
      - b start n1 <- a start n1, b stop n1, grp start
      - c start n1 <- b start n1, c stop n1, grp start
      - grp running <- a start n1, b start n1, c start n1, grp start
  changed_since_2_1_5: [graph]

a group that cannot be placed stops:
  config: |
    group grp a b
    location grp-on-n1 grp -inf: n1
    location grp-on-n2 grp -inf: n2
  status:
    n1: a, b
  expect:
    summary:
      - Stop a ( n1 ) due to node availability
      - Stop b ( n1 ) due to node availability
    scores:
      a: n1=-INFINITY n2=-INFINITY
      b: n1=-INFINITY n2=-INFINITY

an unmanaged member keeps the earlier members from stopping:
  config: |
    primitive b Dummy meta is-managed=false
    group grp a b c meta target-role=Stopped
  status:
    n1: a, b, c
  expect:
    summary:
      - Stop a ( n1 ) due to node availability (blocked)
      - Stop c ( n1 ) due to node availability
    graph:
      - grp stop
      - c stop n1 <- grp stop

a group blocks no dependent while one member can start:
  config: |
    group grp a b
    primitive d Dummy meta target-role=Stopped
    order d-then-b d b
    colocation c-with-grp inf: c grp
  expect:
    summary:
      - Start c ( n1 )
      - Start a ( n1 )
      - Start b ( n1 ) due to unrunnable d start (blocked)

a member with its own colocation repeats the first of its group's colocations:
  config: |
    group grp a
    colocation a-with-b 1: a b
    colocation grp-with-c 10: grp c
    colocation grp-with-d 100: grp d
  expect:
    summary:
      - Start b ( n1 )
      - Start c ( n2 )
      - Start d ( n1 )
      - Start a ( n2 )
    scores:
      b: n1=0 n2=0
      c: n1=0 n2=0
      d: n1=0 n2=0
      a: n1=1 n2=20
  changed_since_2_1_5: [summary, scores]

each member stops directly before the previous active one:
  config: |
    group grp a b c d e meta target-role=Stopped
  status:
    n1: b, c, e
  expect:
    summary:
      - Stop b ( n1 ) due to node availability
      - Stop c ( n1 ) due to node availability
      - Stop e ( n1 ) due to node availability
    graph:
      - grp stop
      - e stop n1 <- grp stop
      - c stop n1 <- e stop n1, grp stop
      - b stop n1 <- c stop n1, grp stop
      - grp stopped <- b stop n1, c stop n1, e stop n1, grp stop

the stop order skips several inactive members during a recovery:
  config: |
    group grp a b c d
  status:
    n1: a failed, d
  expect:
    summary:
      - Recover a ( n1 )
      - Start b ( n1 )
      - Start c ( n1 )
      - Restart d ( n1 ) due to required c start
    graph:
      - grp stop
      - d stop n1 <- grp stop
      - a stop n1 <- d stop n1, grp stop
      - grp stopped <- a stop n1, d stop n1, grp stop
      - grp start <- grp stopped
      - a start n1 <- a stop n1, grp start
      - b start n1 <- a start n1, grp start
      - c start n1 <- b start n1, d stop n1, grp start
      - d start n1 <- c start n1, d stop n1, grp start
      - grp running <- a start n1, b start n1, c start n1, d start n1, grp start
  changed_since_2_1_5: [graph]

a group that depends on its own dependent still starts:
  config: |
    group grp a b
    colocation c-with-grp inf: c grp
    colocation b-with-c inf: b c
  expect:
    summary:
      - Start c ( n1 )
      - Start a ( n1 )
      - Start b ( n1 )
    scores:
      a: n1=0 n2=0
      b: n1=0 n2=-INFINITY
      c: n1=0 n2=-INFINITY

a dependent ignores a group that is still being placed:
  config: |
    group grp a b meta priority=1 collocated=false
    colocation c-with-grp 50: c grp
    colocation b-with-c 50: b c
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n2 )
      - Start c ( n2 )
    scores:
      a: n1=0 n2=0
      c: n1=0 n2=0
      b: n1=0 n2=51

a primary needs room for all members of a dependent group:
  config: |
    property placement-strategy=utilization
    node n1 utilization cpu=1
    node n2 utilization cpu=1
    node n2 utilization cpu=3
    primitive a Dummy utilization cpu=1
    primitive b Dummy utilization cpu=1
    primitive c Dummy utilization cpu=1
    group grp a b
    colocation grp-with-c inf: grp c
  expect:
    summary:
      - Start c ( n2 )
      - Start a ( n2 )
      - Start b ( n2 )
    scores:
      c: n1=0 n2=0
      a: n1=-INFINITY n2=0
      b: n1=-INFINITY n2=0

an unordered group stops with the resource before it:
  config: |
    primitive a Dummy meta target-role=Stopped
    group grp b c meta ordered=false
    order a-then-grp a grp
  status:
    n1: a, b, c
  expect:
    summary:
      - Stop a ( n1 ) due to node availability
      - Stop b ( n1 ) due to required a start
      - Stop c ( n1 ) due to required a start
    graph:
      - grp stop
      - b stop n1 <- grp stop
      - c stop n1 <- grp stop
      - grp stopped <- b stop n1, c stop n1, grp stop
      - a stop n1 <- grp stopped

an unordered group without quorum stops:
  config: |
    group grp a b meta ordered=false
  status:
    n1: a
  quorum: false
  expect:
    summary:
      - Stop a ( n1 ) due to no quorum
      - Start b ( n1 ) due to no quorum (blocked)
    graph:
      - grp stop
      - a stop n1 <- grp stop
      - grp stopped <- a stop n1, grp stop
      - grp start <- grp stopped

an unordered group starts a missing member after the resource before it:
  config: |
    group grp a b meta ordered=false
    order c-then-grp c:start grp:start symmetrical=false
  status:
    n2: a
  expect:
    summary:
      - Start c ( n1 )
      - Start b ( n2 )
    graph:
      - c start n1
      - grp start <- c start n1
      - b start n2 <- grp start
      - grp running <- b start n2, grp start

an unordered group is not promoted without the resource before it:
  config: |
    group grp a b meta ordered=false
    clone grp-clone grp meta promotable=true clone-max=1
    primitive c Dummy meta target-role=Stopped
    order c-then-grp c:start grp-clone:promote
  status:
    n1: a, b, master-a=10, master-b=10
  expect:
    summary:
      - Promote a:0 ( Unpromoted -> Promoted n1 ) due to unrunnable c start (blocked)
      - Promote b:0 ( Unpromoted -> Promoted n1 ) due to unrunnable c start (blocked)
    graph: []

a group with a disabled last member restarts in order:
  config: |
    primitive b Dummy meta target-role=Stopped
    group grp a b
    order grp-then-c grp c
  status:
    n1: a failed, b
    n2: c
  expect:
    summary:
      - Stop c ( n2 ) due to required grp running
      - Recover a ( n1 )
      - Stop b ( n1 ) due to node availability
    graph:
      - c stop n2
      - grp stop <- c stop n2
      - b stop n1 <- grp stop
      - a stop n1 <- b stop n1, grp stop
      - grp stopped <- a stop n1, b stop n1, grp stop
      - grp start <- grp stopped
      - a start n1 <- a stop n1, grp start

a group does not restart when a clone before it starts on another node:
  config: |
    clone a-clone a
    group grp b c
    order a-then-grp a-clone grp
    location grp-on-n1 grp 10: n1
  status:
    n1: a, b, c
  expect:
    summary:
      - Start a:1 ( n2 )
    graph:
      - a-clone start
      - a:1 start n2 <- a-clone start
      - a-clone running <- a-clone start, a:1 start n2

a group restarts when a clone before it starts on its node:
  config: |
    clone a-clone a
    group grp b c
    order a-then-grp a-clone grp
    location grp-on-n2 grp 10: n2
  status:
    n1: a
    n2: b, c
  expect:
    summary:
      - Start a:1 ( n2 )
      - Restart b ( n2 ) due to required a-clone running
      - Restart c ( n2 ) due to required b start
    graph:
      - a-clone start
      - grp stop
      - a:1 start n2 <- a-clone start
      - c stop n2 <- grp stop
      - a-clone running <- a-clone start, a:1 start n2
      - b stop n2 <- c stop n2, grp stop
      - grp stopped <- b stop n2, c stop n2, grp stop
      - grp start <- a-clone running, grp stopped
      - b start n2 <- b stop n2, grp start
      - c start n2 <- b start n2, c stop n2, grp start
      - grp running <- b start n2, c start n2, grp start

a blocked member of an unordered group does not hold back an earlier one:
  config: |
    group grp a b meta ordered=false
    primitive c Dummy meta target-role=Stopped
    order c-then-b c b
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n1 ) due to unrunnable c start (blocked)
    graph:
      - grp start
      - a start n1 <- grp start
