stickiness outweighs a lower preference:
  config: |
    primitive a Dummy meta resource-stickiness=100
    location a-on-n1 a 99: n1
  status:
    n2: a
  expect:
    summary: []
    scores:
      a: n1=99 n2=100

a higher preference outweighs stickiness:
  config: |
    primitive a Dummy meta resource-stickiness=100
    location a-on-n1 a 101: n1
  status:
    n2: a
  expect:
    summary:
      - Move a ( n2 -> n1 )
    scores:
      a: n1=101 n2=100

stickiness wins against an equal preference:
  config: |
    primitive a Dummy meta resource-stickiness=100
    location a-on-n1 a 100: n1
  status:
    n2: a
  expect:
    summary: []
    scores:
      a: n1=100 n2=100

a stickiness of 1 prevents rebalancing:
  config: |
    rsc_defaults resource-stickiness=1
    primitive a Dummy
    primitive b Dummy
  status:
    n1: a, b
  expect:
    summary: []
    scores:
      a: n1=1 n2=0
      b: n1=1 n2=0

a resource's own stickiness overrides the default:
  config: |
    rsc_defaults resource-stickiness=100
    primitive a Dummy meta resource-stickiness=5
  status:
    n2: a
  expect:
    summary: []
    scores:
      a: n1=0 n2=5

a stopped resource has no stickiness:
  config: |
    primitive a Dummy meta resource-stickiness=100
  status:
    n2: a stop
  expect:
    summary:
      - Start a ( n1 )
    scores:
      a: n1=0 n2=0

an unmanaged resource has no stickiness:
  config: |
    primitive a Dummy meta resource-stickiness=100 is-managed=false
  status:
    n2: a
  expect:
    summary: []
    scores:
      a: n1=0 n2=INFINITY

a resource that is active twice has no stickiness:
  config: |
    primitive a Dummy meta resource-stickiness=100
  status:
    n1: a
    n2: a
  expect:
    summary:
      - Restart a ( n1 )
    scores:
      a: n1=0 n2=0

a ban overrides infinite stickiness:
  config: |
    primitive a Dummy meta resource-stickiness=INFINITY
    location a-on-n2 a -inf: n2
  status:
    n2: a
  expect:
    summary:
      - Move a ( n2 -> n1 )
    scores:
      a: n1=0 n2=-INFINITY

stickiness does not allow a node in an opt-in cluster:
  config: |
    property symmetric-cluster=false
    rsc_defaults resource-stickiness=100
    location a-on-n1 a 0: n1
    location b-on-n2 b 0: n2
  status:
    n2: a, b
  expect:
    summary:
      - Move a ( n2 -> n1 )
    scores:
      a: n1=0
      b: n2=100

the stickiness of group members adds up:
  config: |
    rsc_defaults resource-stickiness=40
    group grp a b c
    location grp-on-n1 grp 100: n1
  status:
    n2: a, b, c
  expect:
    summary: []
    scores:
      a: n1=100 n2=120
      b: n1=-INFINITY n2=80
      c: n1=-INFINITY n2=40

a dependent's stickiness holds its primary:
  config: |
    primitive a Dummy meta resource-stickiness=100
    colocation a-with-b inf: a b
    location b-on-n1 b 50: n1
  status:
    n2: a, b
  expect:
    summary: []
    scores:
      b: n1=50 n2=100
      a: n1=-INFINITY n2=100

clone instances have a stickiness of 1 by default:
  config: |
    clone a-clone a meta clone-max=1
  status:
    n2: a
  expect:
    summary: []
    scores:
      a:0: n1=0 n2=1
