a resource starts after all its probes:
  config: |
    property enable-startup-probes=true
    primitive a Dummy
  expect:
    summary:
      - Start a ( n1 )
    graph:
      - a monitor n1
      - a monitor n2
      - a start n1 <- a monitor n1, a monitor n2

an unmanaged resource is probed and monitored:
  config: |
    property enable-startup-probes=true
    primitive a Dummy meta is-managed=false op monitor interval=10s
  status:
    n1: a
  expect:
    summary: []
    graph:
      - a monitor n2
      - a monitor_10000 n1

a restart waits for the probe of the resource that causes it:
  config: |
    property enable-startup-probes=true
    order a-then-b a b
  status:
    n1: b stop
    n2: b
  expect:
    summary:
      - Start a ( n1 )
      - Restart b ( n2 ) due to required a start
    graph:
      - a monitor n1
      - a monitor n2
      - a start n1 <- a monitor n1, a monitor n2
      - b stop n2 <- a monitor n1, a monitor n2
      - b start n2 <- a start n1, b stop n2

a stop does not wait for the probe of an optional predecessor:
  config: |
    property enable-startup-probes=true
    order a-then-b Optional: a b
  status:
    n1: b stop
    n2: b failed
  expect:
    summary:
      - Start a ( n1 )
      - Recover b ( n2 )
    graph:
      - a monitor n1
      - a monitor n2
      - b stop n2
      - a start n1 <- a monitor n1, a monitor n2
      - b start n2 <- a start n1, b stop n2

the restart of a group waits for the probe that could prevent it:
  config: |
    property enable-startup-probes=true
    group grp b c
    order a-then-grp a grp
  status:
    n1: b stop, c stop
    n2: b, c
  expect:
    summary:
      - Start a ( n1 )
      - Restart b ( n2 ) due to required a start
      - Restart c ( n2 ) due to required b start
    graph:
      - a monitor n1
      - a monitor n2
      - grp stop
      - a start n1 <- a monitor n1, a monitor n2
      - c stop n2 <- a monitor n1, a monitor n2, grp stop
      - b stop n2 <- a monitor n1, a monitor n2, c stop n2, grp stop
      - grp stopped <- b stop n2, c stop n2, grp stop
      - grp start <- a start n1, grp stopped
      - b start n2 <- b stop n2, grp start
      - c start n2 <- b start n2, c stop n2, grp start
      - grp running <- b start n2, c start n2, grp start

the restart of a clone waits for the probe that could prevent it:
  config: |
    property enable-startup-probes=true
    clone b-clone b
    order a-then-b a b-clone
  status:
    n1: b
    n2: b
  expect:
    summary:
      - Start a ( n1 )
      - Restart b:0 ( n1 ) due to required a start
      - Restart b:1 ( n2 ) due to required a start
    graph:
      - a monitor n1
      - a monitor n2
      - b-clone stop
      - a start n1 <- a monitor n1, a monitor n2
      - b stop n1 <- a monitor n1, a monitor n2, b-clone stop
      - b stop n2 <- a monitor n1, a monitor n2, b-clone stop
      - b-clone stopped <- b stop n1, b stop n2, b-clone stop
      - b-clone start <- a start n1, b-clone stopped
      - b start n1 <- b stop n1, b-clone start
      - b start n2 <- b stop n2, b-clone start
      - b-clone running <- b start n1, b start n2, b-clone start

an interleaved instance waits only for its partner's probe:
  config: |
    property enable-startup-probes=true
    clone a-clone a
    clone b-clone b meta interleave=true
    order a-then-b a-clone b-clone
  status:
    n1: b
    n2: b
  expect:
    summary:
      - Start a:0 ( n1 )
      - Start a:1 ( n2 )
      - Restart b:0 ( n1 ) due to required a:0 start
      - Restart b:1 ( n2 ) due to required a:1 start
    graph:
      - a:0 monitor n1
      - a:1 monitor n2
      - b-clone stop
      - a-clone start <- a:0 monitor n1, a:1 monitor n2
      - b stop n1 <- a:0 monitor n1, b-clone stop
      - b stop n2 <- a:1 monitor n2, b-clone stop
      - a:0 start n1 <- a-clone start
      - a:1 start n2 <- a-clone start
      - b-clone stopped <- b stop n1, b stop n2, b-clone stop
      - a-clone running <- a-clone start, a:0 start n1, a:1 start n2
      - b-clone start <- a-clone running, b-clone stopped
      - b start n1 <- a:0 start n1, b stop n1, b-clone start
      - b start n2 <- a:1 start n2, b stop n2, b-clone start
      - b-clone running <- b start n1, b start n2, b-clone start

an instance does not wait for a sibling's probe to stop:
  config: |
    property enable-startup-probes=true
    clone a-clone a
  status:
    n1: a failed
  expect:
    summary:
      - Recover a:0 ( n1 )
      - Start a:1 ( n2 )
    graph:
      - a-clone stop
      - a:1 monitor n2
      - a stop n1 <- a-clone stop
      - a-clone stopped <- a stop n1, a-clone stop, a:1 monitor n2
      - a-clone start <- a-clone stopped, a:1 monitor n2
      - a start n1 <- a stop n1, a-clone start
      - a:1 start n2 <- a-clone start
      - a-clone running <- a start n1, a-clone start, a:1 start n2

a demotion waits for the probe of the resource that causes it:
  config: |
    property enable-startup-probes=true
    clone b-clone b meta promotable=true
    order a-then-b a b-clone
  status:
    n1: b promote, master-b=10
    n2: b
  expect:
    summary:
      - Start a ( n1 )
      - Restart b:0 ( Promoted n1 ) due to required a start
      - Restart b:1 ( Unpromoted n2 ) due to required a start
    graph:
      - a monitor n1
      - a monitor n2
      - b-clone demote
      - a start n1 <- a monitor n1, a monitor n2
      - b demote n1 <- b-clone demote
      - b-clone demoted <- b demote n1, b-clone demote
      - b-clone stop <- b-clone demoted
      - b stop n1 <- a monitor n1, a monitor n2, b demote n1, b-clone stop
      - b stop n2 <- a monitor n1, a monitor n2, b-clone stop
      - b-clone stopped <- b stop n1, b stop n2, b-clone stop
      - b-clone start <- a start n1, b-clone demoted, b-clone stopped
      - b start n1 <- b stop n1, b-clone start
      - b start n2 <- b stop n2, b-clone start
      - b-clone running <- b start n1, b start n2, b-clone start

first stops only after then has been probed:
  config: |
    property enable-startup-probes=true
    rsc_defaults target-role=Stopped
    order a-then-b a b
  status:
    n1: a
    n2: a stop
  expect:
    summary:
      - Stop a ( n1 ) due to node availability
    graph:
      - b monitor n1
      - b monitor n2
      - a stop n1 <- b monitor n1, b monitor n2

a start waits for the local probe of an anti-colocated resource:
  config: |
    property enable-startup-probes=true
    colocation a-not-with-b -inf: a b
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n1 )
    graph:
      - a monitor n1
      - a monitor n2
      - b monitor n1
      - b monitor n2
      - a start n2 <- a monitor n1, a monitor n2, b monitor n2
      - b start n1 <- a monitor n1, b monitor n1, b monitor n2

a shutdown does not wait for probes on other nodes:
  config: |
    property enable-startup-probes=true
    primitive a Dummy
  status:
    n2: a, shutdown=1
  expect:
    summary:
      - Move a ( n2 -> n1 )
    graph:
      - a monitor n1
      - a stop n2
      - a start n1 <- a monitor n1, a stop n2
      - do shutdown-n2 n2 <- a stop n2

unfencing does not wait for the probes on its node:
  config: |
    property enable-startup-probes=true
    property stonith-enabled=true
    primitive fencer stonith:fence_dummy meta provides=unfencing
    primitive a Dummy
  expect:
    summary:
      - Fence (on) n2 'required by a monitor'
      - Fence (on) n1 'required by a monitor'
      - Start a ( n1 )
      - Start fencer ( n2 )
    graph:
      - stonith-n1-on n1
      - stonith-n2-on n2
      - a monitor n1 <- stonith-n1-on n1
      - a monitor n2 <- stonith-n2-on n2
      - fencer monitor n1 <- stonith-n1-on n1
      - fencer monitor n2 <- stonith-n2-on n2
      - a start n1 <- a monitor n1, a monitor n2, stonith-n1-on n1
      - fencer start n2 <- fencer monitor n1, fencer monitor n2, stonith-n2-on n2

recovery from a lost node waits for probes and fencing:
  config: |
    property enable-startup-probes=true
    property stonith-enabled=true
    primitive fencer stonith:fence_dummy
    order a-then-b a b
  status:
    n1: fencer
    n2: lost, a, b
  expect:
    summary:
      - Fence (reboot) n2 'peer is no longer part of the cluster'
      - Move a ( n2 -> n1 )
      - Move b ( n2 -> n1 )
    graph:
      - a monitor n1
      - b monitor n1
      - stonith-n2-reboot n2
      - b stop <- stonith-n2-reboot n2
      - a stop <- b monitor n1, b stop, stonith-n2-reboot n2
      - a start n1 <- a monitor n1, a stop, stonith-n2-reboot n2
      - b start n1 <- a start n1, b monitor n1, b stop, stonith-n2-reboot n2

no new instance starts until a joining node can be probed:
  config: |
    property enable-startup-probes=true
    property stonith-enabled=true
    primitive fencer stonith:fence_dummy
    node n3
    clone a-clone a
  status:
    n1: fencer, a failed
    n3: pending
  expect:
    summary:
      - Recover a:0 ( n1 )
      - Start a:1 ( n2 ) due to unrunnable a:0 monitor (blocked)
    graph:
      - a-clone stop
      - a:1 monitor n2
      - fencer monitor n2
      - a stop n1 <- a-clone stop
      - a-clone stopped <- a stop n1, a-clone stop, a:1 monitor n2
      - a-clone start <- a-clone stopped, a:1 monitor n2
      - a start n1 <- a stop n1, a-clone start
      - a-clone running <- a start n1, a-clone start
  changed_since_2_1_5: [summary, graph]

no instance of a group starts until a joining node can be probed:
  config: |
    property enable-startup-probes=true
    property stonith-enabled=true
    primitive fencer stonith:fence_dummy
    group grp a b
    clone grp-clone grp
  status:
    n1: fencer
    n2: pending
  expect:
    summary:
      - Start a:0 ( n1 ) due to unrunnable b:0 monitor (blocked)
      - Start b:0 ( n1 ) blocked
    graph:
      - a:0 monitor n1
      - b:0 monitor n1

a primitive does not start until a joining node can be probed:
  config: |
    property enable-startup-probes=true
    property stonith-enabled=true
    primitive fencer stonith:fence_dummy
    primitive a Dummy
  status:
    n1: fencer
    n2: pending
  expect:
    summary:
      - Start a ( n1 ) blocked
    graph:
      - a monitor n1

an interleaved instance restarts after the probe of its missing partner:
  config: |
    property enable-startup-probes=true
    clone a-clone a
    clone b-clone b meta interleave=true
    order a-then-b a-clone b-clone
  status:
    n1: a, b
    n2: b
  expect:
    summary:
      - Start a:1 ( n2 )
      - Restart b:1 ( n2 ) due to required a:1 start
    graph:
      - a:1 monitor n2
      - b-clone stop
      - a-clone start <- a:1 monitor n2
      - b stop n2 <- a:1 monitor n2, b-clone stop
      - a:1 start n2 <- a-clone start
      - b-clone stopped <- b stop n2, b-clone stop
      - a-clone running <- a-clone start, a:1 start n2
      - b-clone start <- a-clone running, b-clone stopped
      - b start n2 <- a:1 start n2, b stop n2, b-clone start
      - b-clone running <- b start n2, b-clone start

a clone without active instances waits for a joining node:
  config: |
    property enable-startup-probes=true
    property stonith-enabled=true
    primitive fencer stonith:fence_dummy
    clone a-clone a
    order a-then-b a-clone b
  status:
    n1: fencer
    n2: pending
  expect:
    summary:
      - Start b ( n1 ) blocked
      - Start a:0 ( n1 ) blocked
    graph:
      - a:0 monitor n1
      - b monitor n1

a recovery does not wait for a probe merely because both are ordered with fencing:
  config: |
    property stonith-enabled=true
    primitive fencer stonith:fence_dummy
    property enable-startup-probes=true
    primitive a Dummy meta remote-node=guest
    primitive b Dummy
    group grp c
    order c-then-a c:start a:stop
  status:
    n1: b failed
    n2: a failed, guest
    guest: remote
  expect:
    summary:
      - 'Fence (reboot) guest (resource: a) ''guest is unclean'''
      - Recover a ( n2 )
      - Recover b ( n1 )
      - Start fencer ( n1 )
      - Start c ( guest )
      - Restart guest ( n2 ) due to required a start
    graph:
      - a monitor n1
      - b monitor n2
      - b stop n1
      - c monitor n1
      - c monitor n2
      - fencer monitor n1
      - fencer monitor n2
      - guest monitor n1
      - guest stop n2 <- a monitor n1, c monitor n1, c monitor n2
      - a stop n2 <- c monitor n1, c monitor n2, guest stop n2
      - grp start <- a monitor n1, a stop n2
      - stonith-guest-reboot guest <- a stop n2
      - a start n2 <- a monitor n1, a stop n2, stonith-guest-reboot guest
      - b start n1 <- a monitor n1, a stop n2, b monitor n2, b stop n1, stonith-guest-reboot guest
      - fencer start n1 <- fencer monitor n1, fencer monitor n2, stonith-guest-reboot guest
      - guest start n2 <- a start n2, guest monitor n1, guest stop n2, stonith-guest-reboot guest
      - c start guest <- a start n2, c monitor n1, c monitor n2, grp start, guest start n2, stonith-guest-reboot
        guest
      - guest monitor_30000 n2 <- guest start n2
      - grp running <- c start guest, grp start
