then starts after first:
  config: |
    order a-then-b a b
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n2 )
    graph:
      - a start n1
      - b start n2 <- a start n1

then stops before first:
  config: |
    rsc_defaults target-role=Stopped
    order a-then-b a b
  status:
    n1: a
    n2: b
  expect:
    summary:
      - Stop a ( n1 ) due to node availability
      - Stop b ( n2 ) due to node availability
    graph:
      - b stop n2
      - a stop n1 <- b stop n2

then cannot start without first:
  config: |
    primitive a Dummy meta target-role=Stopped
    order a-then-b a b
  expect:
    summary:
      - Start b ( n1 ) due to unrunnable a start (blocked)
    graph: []

stopping first stops the whole chain:
  config: |
    primitive c Dummy meta target-role=Stopped
    order c-then-b c b
    order b-then-a b a
  status:
    n1: a, c
    n2: b
  expect:
    summary:
      - Stop a ( n1 ) due to required b start
      - Stop b ( n2 ) due to required c start
      - Stop c ( n1 ) due to node availability
    graph:
      - a stop n1
      - b stop n2 <- a stop n1
      - c stop n1 <- b stop n2

restarting first restarts the whole chain:
  config: |
    order a-then-b a b
    order b-then-c b c
  status:
    n1: a failed, c
    n2: b
  expect:
    summary:
      - Recover a ( n1 )
      - Restart b ( n2 ) due to required a start
      - Restart c ( n1 ) due to required b start
    graph:
      - c stop n1
      - b stop n2 <- c stop n1
      - a stop n1 <- b stop n2
      - a start n1 <- a stop n1
      - b start n2 <- a start n1, b stop n2
      - c start n1 <- b start n2, c stop n1

starting first restarts an active then:
  config: |
    order a-then-b a b
  status:
    n2: b
  expect:
    summary:
      - Start a ( n1 )
      - Restart b ( n2 ) due to required a start
    graph:
      - a start n1
      - b stop n2
      - b start n2 <- a start n1, b stop n2

restarting then does not affect first:
  config: |
    order a-then-b a b
  status:
    n1: a
    n2: b failed
  expect:
    summary:
      - Recover b ( n2 )
    graph:
      - b stop n2
      - b start n2 <- b stop n2

first cannot stop if then has failed to stop:
  config: |
    primitive a Dummy meta target-role=Stopped
    order a-then-b a b
  status:
    n1: a
    n2: b failed-stop
  expect:
    summary:
      - Stop a ( n1 ) due to node availability (blocked)
    graph: []

an unmanaged then is not restarted:
  config: |
    primitive b Dummy meta is-managed=false
    order a-then-b a b
  status:
    n1: a failed
    n2: b
  expect:
    summary:
      - Recover a ( n1 )
    graph:
      - a stop n1
      - a start n1 <- a stop n1

an unmanaged first that is stopped blocks then:
  config: |
    primitive a Dummy meta is-managed=false
    order a-then-b a b
  expect:
    summary:
      - Start b ( n1 ) due to unrunnable a start (blocked)
    graph: []

an optional ordering applies if both resources start:
  config: |
    order a-then-b Optional: a b
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n2 )
    graph:
      - a start n1
      - b start n2 <- a start n1

an optional ordering does not block then:
  config: |
    primitive a Dummy meta target-role=Stopped
    order a-then-b Optional: a b
  expect:
    summary:
      - Start b ( n1 )
    graph:
      - b start n1

an optional ordering does not restart then:
  config: |
    order a-then-b Optional: a b
  status:
    n2: b
  expect:
    summary:
      - Start a ( n1 )
    graph:
      - a start n1

a score of 0 makes an ordering optional:
  config: |
    primitive a Dummy meta target-role=Stopped
    <rsc_order id="a-then-b" first="a" then="b" score="0"/>
  expect:
    summary:
      - Start b ( n1 )

a positive score makes an ordering mandatory:
  config: |
    primitive a Dummy meta target-role=Stopped
    <rsc_order id="a-then-b" first="a" then="b" score="1"/>
  expect:
    summary:
      - Start b ( n1 ) due to unrunnable a start (blocked)

a serialized ordering applies to starts but not to stops:
  config: |
    order a-then-b Serialize: a b
  status:
    n1: a failed
    n2: b failed
  expect:
    summary:
      - Recover a ( n1 )
      - Recover b ( n2 )
    graph:
      - a stop n1
      - b stop n2
      - a start n1 <- a stop n1
      - b start n2 <- a start n1, b stop n2

an asymmetric ordering does not apply to stops:
  config: |
    order a-then-b a b symmetrical=false
  status:
    n1: a failed
    n2: b failed
  expect:
    summary:
      - Recover a ( n1 )
      - Recover b ( n2 )
    graph:
      - a stop n1
      - b stop n2
      - a start n1 <- a stop n1
      - b start n2 <- a start n1, b stop n2

an asymmetric ordering blocks a start:
  config: |
    primitive a Dummy meta target-role=Stopped
    order a-then-b a b symmetrical=false
  expect:
    summary:
      - Start b ( n1 ) due to unrunnable a start (blocked)
    graph: []

an asymmetric ordering leaves an active then running:
  config: |
    primitive a Dummy meta target-role=Stopped
    order a-then-b a b symmetrical=false
  status:
    n1: a
    n2: b
  expect:
    summary:
      - Stop a ( n1 ) due to node availability
    graph:
      - a stop n1

an asymmetric ordering blocks the start of a moving resource:
  config: |
    primitive a Dummy meta target-role=Stopped
    order a-then-b a b symmetrical=false
    location b-on-n1 b 10: n1
  status:
    n2: b
  expect:
    summary:
      - Stop b ( n2 ) due to unrunnable a start
    graph:
      - b stop n2

an asymmetric ordering can block a stop:
  config: |
    primitive a Dummy meta target-role=Stopped
    primitive b Dummy meta target-role=Stopped
    order a-then-b a:start b:stop symmetrical=false
  status:
    n2: b
  expect:
    summary:
      - Stop b ( n2 ) due to node availability (blocked)
    graph: []

then-action defaults to first-action:
  config: |
    rsc_defaults target-role=Stopped
    order a-then-b a:stop b
  status:
    n1: a
    n2: b
  expect:
    summary:
      - Stop a ( n1 ) due to node availability
      - Stop b ( n2 ) due to node availability
    graph:
      - a stop n1
      - b stop n2 <- a stop n1

a start can wait for a stop:
  config: |
    primitive a Dummy meta target-role=Stopped
    order a-then-b a:stop b:start
  status:
    n1: a
  expect:
    summary:
      - Stop a ( n1 ) due to node availability
      - Start b ( n1 )
    graph:
      - a stop n1
      - b start n1 <- a stop n1

a start does not wait for a resource that is already stopped:
  config: |
    primitive a Dummy meta target-role=Stopped
    order a-then-b a:stop b:start symmetrical=false
  expect:
    summary:
      - Start b ( n1 )
    graph:
      - b start n1

a node shuts down after its resources have stopped:
  config: |
    order a-then-b a b
  status:
    n2: a, b, shutdown=1
  expect:
    summary:
      - Move a ( n2 -> n1 )
      - Move b ( n2 -> n1 )
    graph:
      - b stop n2
      - a stop n2 <- b stop n2
      - a start n1 <- a stop n2
      - do shutdown-n2 n2 <- a stop n2, b stop n2
      - b start n1 <- a start n1, b stop n2

a start waits for capacity on its own node only:
  config: |
    property placement-strategy=utilization
    node n1 utilization cpu=1
    node n2 utilization cpu=1
    primitive a Dummy utilization cpu=1
    primitive b Dummy utilization cpu=1
    location a-on-n2 a 10: n2
  status:
    n1: a
    n2: b
  expect:
    summary:
      - Move a ( n1 -> n2 )
      - Move b ( n2 -> n1 )
    graph:
      - a stop n1
      - b stop n2
      - load stopped_n1 <- a stop n1
      - load stopped_n2 <- b stop n2
      - a start n2 <- a stop n1, load stopped_n2
      - b start n1 <- b stop n2, load stopped_n1

a start does not wait for a resource that keeps its capacity:
  config: |
    property placement-strategy=utilization
    node n1 utilization cpu=2
    primitive a Dummy utilization cpu=1
    primitive b Dummy utilization cpu=1
  status:
    n1: a
  expect:
    summary:
      - Start b ( n1 )
    graph:
      - load stopped_n1
      - load stopped_n2
      - b start n1 <- load stopped_n1

utilization orders nothing under the default strategy:
  config: |
    primitive a Dummy utilization cpu=1
  expect:
    summary:
      - Start a ( n1 )
    graph:
      - a start n1

a resource starts after its node is unfenced:
  config: |
    property stonith-enabled=true
    primitive fencer stonith:fence_dummy meta provides=unfencing
    primitive a Dummy
  expect:
    summary:
      - Fence (on) n2 'required by fencer start'
      - Fence (on) n1 'required by a start'
      - Start a ( n1 )
      - Start fencer ( n2 )
    graph:
      - stonith-n1-on n1
      - stonith-n2-on n2
      - a start n1 <- stonith-n1-on n1
      - fencer start n2 <- stonith-n2-on n2

unfencing a node does not restart resources elsewhere:
  config: |
    property stonith-enabled=true
    primitive fencer stonith:fence_dummy meta provides=unfencing
    clone a-clone a
    group grp b
    location grp-on-n1 grp 10: n1
  status:
    n1: 'fencer, a, b, #node-unfenced=1, #digests-all=fencer:fence_dummy:f2317cad3d54cec5d7d7aa7d0bf35cf8'
  expect:
    summary:
      - Fence (on) n2 'required by a:1 start'
      - Start a:1 ( n2 )
    graph:
      - a-clone start
      - stonith-n2-on n2
      - a:1 start n2 <- a-clone start, stonith-n2-on n2
      - a-clone running <- a-clone start, a:1 start n2

a group on a lost node is recovered after fencing:
  config: |
    property stonith-enabled=true
    primitive fencer stonith:fence_dummy
    group grp a b
    order grp-then-c grp c
  status:
    n1: fencer, c
    n2: lost, a, b
  expect:
    summary:
      - Fence (reboot) n2 'peer is no longer part of the cluster'
      - Restart c ( n1 ) due to required grp running
      - Move a ( n2 -> n1 )
      - Move b ( n2 -> n1 )
    graph:
      - c stop n1
      - stonith-n2-reboot n2
      - grp stop <- c stop n1, stonith-n2-reboot n2
      - b stop <- grp stop, stonith-n2-reboot n2
      - a stop <- b stop, grp stop, stonith-n2-reboot n2
      - grp stopped <- a stop, b stop, grp stop
      - grp start <- grp stopped
      - a start n1 <- a stop, grp start, stonith-n2-reboot n2
      - b start n1 <- a start n1, b stop, grp start, stonith-n2-reboot n2
      - grp running <- a start n1, b start n1, grp start
      - c start n1 <- c stop n1, grp running, stonith-n2-reboot n2

an asymmetric ordering leaves an active then where it prefers to be:
  config: |
    primitive a Dummy meta target-role=Stopped
    order a-then-b a b symmetrical=false
    order b-then-c b c
    location b-on-n2 b 10: n2
    location c-on-n2 c 10: n2
  status:
    n2: b, c
  expect:
    summary: []
    graph: []

a resource that requires unfencing restarts when its node is unfenced:
  config: |
    property stonith-enabled=true
    primitive fencer stonith:fence_dummy meta provides=unfencing
    primitive a Dummy
  status:
    n1: fencer, a
  expect:
    summary:
      - Fence (on) n2 'required by fencer start'
      - Fence (on) n1 'required by a start'
      - Restart a ( n1 ) due to required stonith
      - Move fencer ( n1 -> n2 )
    graph:
      - a stop n1
      - fencer stop n1
      - stonith-n2-on n2
      - fencer start n2 <- fencer stop n1, stonith-n2-on n2
      - stonith-n1-on n1 <- a stop n1
      - a start n1 <- a stop n1, stonith-n1-on n1

a group restarts when its node is unfenced:
  config: |
    property stonith-enabled=true
    primitive fencer stonith:fence_dummy meta provides=unfencing
    group grp a b
    location grp-on-n2 grp 10: n2
  status:
    n1: fencer
    n2: a, b
  expect:
    summary:
      - Fence (on) n2 'required by a start'
      - Fence (on) n1 'required by fencer start'
      - Restart fencer ( n1 ) due to required stonith
      - Restart a ( n2 ) due to required stonith
      - Restart b ( n2 ) due to required stonith
    graph:
      - fencer stop n1
      - grp stop
      - stonith-n1-on n1
      - b stop n2 <- grp stop
      - fencer start n1 <- fencer stop n1, stonith-n1-on n1
      - a stop n2 <- b stop n2, grp stop
      - grp stopped <- a stop n2, b stop n2, grp stop
      - stonith-n2-on n2 <- a stop n2, b stop n2
      - grp start <- grp stopped
      - a start n2 <- a stop n2, grp start, stonith-n2-on n2
      - b start n2 <- a start n2, b stop n2, grp start, stonith-n2-on n2
      - grp running <- a start n2, b start n2, grp start

a restart replaces a reload:
  config: |
    order a-then-b a b
  status:
    n2: b reloadable
  expect:
    summary:
      - Start a ( n1 )
      - Restart b ( n2 ) due to required a start
    graph:
      - a start n1
      - b stop n2
      - b start n2 <- a start n1, b stop n2

a reload does not restart then:
  config: |
    order a-then-b a b
  status:
    n1: a reloadable
    n2: b
  expect:
    summary:
      - Reload a ( n1 )
    graph:
      - a reload-agent n1

first can stop while an unmanaged then is active:
  config: |
    primitive a Dummy meta target-role=Stopped
    primitive b Dummy meta is-managed=false
    order a-then-b a b
  status:
    n1: a
    n2: b
  expect:
    summary:
      - Stop a ( n1 ) due to node availability
    graph:
      - a stop n1

an optional ordering does not wait for a failed stop:
  config: |
    primitive a Dummy meta target-role=Stopped
    order a-then-b Optional: a b
  status:
    n1: a
    n2: b failed-stop
  expect:
    summary:
      - Stop a ( n1 ) due to node availability
    graph:
      - a stop n1

then restarts after first is recovered from a lost node:
  config: |
    property stonith-enabled=true
    primitive fencer stonith:fence_dummy
    clone a-clone a meta clone-max=1
    order a-then-b a-clone b
  status:
    n1: fencer, b
    n2: lost, a
  expect:
    summary:
      - Fence (reboot) n2 'peer is no longer part of the cluster'
      - Restart b ( n1 ) due to required a-clone running
      - Move a:0 ( n2 -> n1 )
    graph:
      - b stop n1
      - stonith-n2-reboot n2
      - a-clone stop <- b stop n1, stonith-n2-reboot n2
      - a stop <- a-clone stop, stonith-n2-reboot n2
      - a-clone stopped <- a stop, a-clone stop
      - a-clone start <- a-clone stopped
      - a start n1 <- a stop, a-clone start, stonith-n2-reboot n2
      - a-clone running <- a start n1, a-clone start
      - b start n1 <- a-clone running, b stop n1, stonith-n2-reboot n2

a stop can require another stop:
  config: |
    primitive a Dummy meta target-role=Stopped
    order a-then-b a:stop b:stop
  status:
    n1: a
    n2: b
  expect:
    summary:
      - Stop a ( n1 ) due to node availability
      - Restart b ( n2 )
    graph:
      - a stop n1
      - b stop n2 <- a stop n1
      - b start n2 <- b stop n2

a start does not wait for the demotion of an unpromoted clone:
  config: |
    clone a-clone a meta promotable=true
    order a-then-b a-clone:demote b:start
  status:
    n1: a
    n2: a
  expect:
    summary:
      - Start b ( n1 )
    graph:
      - b start n1

a start is blocked by a demotion that cannot happen:
  config: |
    order a-then-b a:demote b:start symmetrical=false
  status:
    n1: a
  expect:
    summary:
      - Start b ( n2 ) due to unrunnable a demote (blocked)
    graph: []

a resource that needs no unfencing does not wait for it:
  config: |
    property stonith-enabled=true
    primitive fencer stonith:fence_dummy meta provides=unfencing
    primitive a Dummy meta requires=fencing
  expect:
    summary:
      - Fence (on) n2 'required by fencer start'
      - Start a ( n1 )
      - Start fencer ( n2 )
    graph:
      - a start n1
      - stonith-n2-on n2
      - fencer start n2 <- stonith-n2-on n2

a stopped resource is not affected if the stop before it cannot run:
  config: |
    primitive a Dummy
    order a-then-b a:stop b:stop symmetrical=false
    primitive b Dummy meta target-role=Stopped
  status:
    n1: a failed-stop
  expect:
    summary: []
    graph: []

a node does not shut down while a resource cannot stop:
  config: |
    primitive a Dummy
  status:
    n2: a failed-stop, shutdown=1
  expect:
    summary: []
    graph: []

an asymmetric ordering blocks the recovery of then:
  config: |
    primitive a Dummy meta target-role=Stopped
    order a-then-b a b symmetrical=false
  status:
    n1: b failed
  expect:
    summary:
      - Stop b ( n1 ) due to unrunnable a start
    graph:
      - b stop n1

a resource stops before its node is unfenced again:
  config: |
    property stonith-enabled=true
    primitive fencer stonith:fence_dummy meta provides=unfencing
    primitive a Dummy meta target-role=Stopped
    location b-on-n2 b 10: n2
  status:
    n1: fencer
    n2: a, b
  expect:
    summary:
      - Fence (on) n2 'required by b start'
      - Fence (on) n1 'required by fencer start'
      - Stop a ( n2 ) due to node availability
      - Restart b ( n2 ) due to required stonith
      - Restart fencer ( n1 ) due to required stonith
    graph:
      - a stop n2
      - b stop n2
      - fencer stop n1
      - stonith-n1-on n1
      - fencer start n1 <- fencer stop n1, stonith-n1-on n1
      - stonith-n2-on n2 <- a stop n2, b stop n2
      - b start n2 <- b stop n2, stonith-n2-on n2

a primitive that is found promoted is demoted before it stops:
  config: |
    primitive a Dummy meta target-role=Stopped
  status:
    n1: a promote
  expect:
    summary:
      - Stop a ( Promoted n1 ) due to node availability
    graph:
      - a demote n1
      - a stop n1 <- a demote n1

a resource that needs no unfencing keeps running while its node is unfenced:
  config: |
    property stonith-enabled=true
    primitive fencer stonith:fence_dummy meta provides=unfencing
    primitive a Dummy meta requires=fencing
  status:
    n1: a
    n2: offline
  expect:
    summary:
      - Fence (on) n1 'required by fencer start'
      - Start fencer ( n1 )
    graph:
      - stonith-n1-on n1
      - fencer start n1 <- stonith-n1-on n1
