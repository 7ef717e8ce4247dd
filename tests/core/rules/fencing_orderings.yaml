an instance that requires only quorum waits for the fencing of a node where its clone was never probed:
  config: |
    node n3
    primitive power stonith:fence_dummy
    clone cl a meta clone-max=2
    rsc_defaults requires=quorum
    property stonith-enabled=true
  status:
    n1: power, a
    n3: lost
  expect:
    summary:
      - Fence (reboot) n3 'peer is no longer part of the cluster'
      - Start a:1 ( n2 )
    graph:
      - stonith-n3-reboot n3
      - cl start
      - a:1 start n2 <- cl start, stonith-n3-reboot n3
      - cl running <- a:1 start n2, cl start

an instance that requires only quorum does not wait for the fencing of a node where another instance is known:
  config: |
    node n3
    primitive power stonith:fence_dummy
    clone cl a meta clone-max=2
    rsc_defaults requires=quorum
    property stonith-enabled=true
  status:
    n1: power
    n3: lost, a stop
  expect:
    summary:
      - Fence (reboot) n3 'peer is no longer part of the cluster'
      - Start a:0 ( n2 )
      - Start a:1 ( n1 )
    graph:
      - stonith-n3-reboot n3
      - cl start
      - a:0 start n2 <- cl start
      - a:1 start n1 <- cl start
      - cl running <- a:0 start n2, a:1 start n1, cl start
