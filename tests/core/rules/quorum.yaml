resources stop without quorum by default:
  config: |
    primitive a Dummy
    primitive b Dummy
  status:
    n1: a
  quorum: false
  expect:
    summary:
      - Stop a ( n1 ) due to no quorum
      - Start b ( n2 ) due to no quorum (blocked)
    graph:
      - a stop n1

a group stops in reverse order without quorum:
  config: |
    group grp a b
  status:
    n1: a, b
  quorum: false
  expect:
    summary:
      - Stop a ( n1 ) due to no quorum
      - Stop b ( n1 ) due to no quorum
    graph:
      - grp stop
      - b stop n1 <- grp stop
      - a stop n1 <- b stop n1, grp stop
      - grp stopped <- a stop n1, b stop n1, grp stop
      - grp start <- grp stopped

a clone stops without quorum:
  config: |
    clone a-clone a
  status:
    n1: a
  quorum: false
  expect:
    summary:
      - Stop a:0 ( n1 ) due to no quorum
      - Start a:1 ( n2 ) due to no quorum (blocked)
    graph:
      - a-clone stop
      - a stop n1 <- a-clone stop
      - a-clone stopped <- a stop n1, a-clone stop

the ignore policy starts resources without quorum:
  config: |
    property no-quorum-policy=ignore
    primitive a Dummy
    primitive b Dummy
  status:
    n1: a
  quorum: false
  expect:
    summary:
      - Start b ( n2 )

the freeze policy keeps active resources and starts no others:
  config: |
    property no-quorum-policy=freeze
    primitive a Dummy
    primitive b Dummy
  status:
    n1: a
  quorum: false
  expect:
    summary:
      - Start b ( n2 ) due to quorum freeze (blocked)
    graph: []

the freeze policy recovers an active resource:
  config: |
    property no-quorum-policy=freeze
    primitive a Dummy op monitor interval=10s
  status:
    n1: a failed-monitor
  quorum: false
  expect:
    summary:
      - Recover a ( n1 )
    graph:
      - a stop n1
      - a start n1 <- a stop n1
      - a monitor_10000 n1 <- a start n1

the freeze policy overrides target-role=Started:
  config: |
    property no-quorum-policy=freeze
    primitive a Dummy meta target-role=Started
  quorum: false
  expect:
    summary:
      - Start a ( n1 ) due to quorum freeze (blocked)
    graph: []

the freeze policy prevents promotion:
  config: |
    property no-quorum-policy=freeze
    clone a-clone a meta promotable=true
  status:
    n1: a, master-a=10
    n2: a
  quorum: false
  expect:
    summary: []

the freeze policy has no effect with quorum:
  config: |
    property no-quorum-policy=freeze
    primitive a Dummy meta target-role=Started
  expect:
    summary:
      - Start a ( n1 )

the demote policy demotes promoted instances and stops other resources:
  config: |
    property no-quorum-policy=demote
    clone a-clone a meta promotable=true
    primitive b Dummy
  status:
    n1: a promote, b, master-a=10
    n2: a
  quorum: false
  expect:
    summary:
      - Stop b ( n1 ) due to no quorum
      - Demote a:0 ( Promoted -> Unpromoted n1 )

the suicide policy only stops resources if fencing is disabled:
  config: |
    property no-quorum-policy=suicide
    primitive a Dummy
  status:
    n1: a
  quorum: false
  expect:
    summary:
      - Stop a ( n1 ) due to no quorum

a resource that requires nothing starts without quorum:
  config: |
    primitive a Dummy meta requires=nothing
    primitive b Dummy
  quorum: false
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n2 ) due to no quorum (blocked)

a partition with quorum fences a lost node before recovery:
  config: |
    property stonith-enabled=true
    primitive fencer stonith:fence_dummy
    primitive a Dummy
  status:
    n1: fencer
    n2: lost, a
  expect:
    summary:
      - Fence (reboot) n2 'peer is no longer part of the cluster'
      - Move a ( n2 -> n1 )
    graph:
      - stonith-n2-reboot n2
      - a stop <- stonith-n2-reboot n2
      - a start n1 <- a stop, stonith-n2-reboot n2

a partition without quorum does not fence a lost node:
  config: |
    property stonith-enabled=true
    primitive fencer stonith:fence_dummy
    primitive a Dummy
  status:
    n1: fencer
    n2: lost, a
  quorum: false
  expect:
    summary:
      - Stop a ( n2 ) due to no quorum (blocked)
      - Stop fencer ( n1 ) due to no quorum
    graph:
      - fencer stop n1

the ignore policy fences a lost node without quorum:
  config: |
    property no-quorum-policy=ignore
    property stonith-enabled=true
    primitive fencer stonith:fence_dummy
    primitive a Dummy
  status:
    n1: fencer
    n2: lost, a
  quorum: false
  expect:
    summary:
      - Fence (reboot) n2 'peer is no longer part of the cluster'
      - Move a ( n2 -> n1 )
