resources without preferences are spread over the nodes:
  config: |
    primitive a Dummy
    primitive b Dummy
    primitive c Dummy
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n2 )
      - Start c ( n1 )

the current node wins among equally loaded nodes:
  config: |
    primitive a Dummy
  status:
    n2: a
  expect:
    summary: []

the less loaded node wins a tie at zero:
  config: |
    primitive a Dummy
    primitive b Dummy
  status:
    n1: a, b
  expect:
    summary:
      - Move b ( n1 -> n2 )

the current node wins a tie at a positive score:
  config: |
    location a-on-n2 a 1: n2
    location b-on-n1 b 1: n1
    location b-on-n2 b 1: n2
  status:
    n2: a, b
  expect:
    summary: []

a standby node does not win a tie:
  config: |
    location a-on-n1 a 1: n1
    location a-on-n2 a 1: n2
  status:
    n2: a, standby=on
  expect:
    summary:
      - Move a ( n2 -> n1 )

the minimal strategy fills the first node:
  config: |
    property placement-strategy=minimal
    primitive a Dummy
    primitive b Dummy
    location c-on-n2 c 1: n2
  expect:
    summary:
      - Start c ( n2 )
      - Start a ( n1 )
      - Start b ( n1 )

the balanced strategy prefers the node with more free capacity:
  config: |
    property placement-strategy=balanced
    node n1 utilization cpu=2
    node n2 utilization cpu=5
    primitive a Dummy utilization cpu=2
    primitive b Dummy utilization cpu=2
    primitive c Dummy utilization cpu=1
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n2 )
      - Start c ( n1 )

the balanced strategy puts scores before capacity:
  config: |
    property placement-strategy=balanced
    node n1 utilization cpu=9
    node n2 utilization cpu=2
    primitive a Dummy utilization cpu=1
    location a-on-n2 a 1: n2
  expect:
    summary:
      - Start a ( n2 )

the balanced strategy spreads resources if capacities are equal:
  config: |
    property placement-strategy=balanced
    primitive a Dummy
    primitive b Dummy
    primitive c Dummy
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n2 )
      - Start c ( n1 )

the balanced strategy counts the attributes in which a node leads:
  config: |
    property placement-strategy=balanced
    node n1 utilization cpu=9 ram=1
    node n2 utilization cpu=1 ram=2 disk=1
    primitive a Dummy
  expect:
    summary:
      - Start a ( n2 )

the balanced strategy finds a tie if each node leads in one attribute:
  config: |
    property placement-strategy=balanced
    node n1 utilization cpu=1 disk=1
    node n2 utilization ram=1 disk=1
    primitive a Dummy
    primitive b Dummy
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n2 )

a full node takes no more resources:
  config: |
    property placement-strategy=utilization
    node n1 utilization cpu=1
    node n2 utilization cpu=1
    primitive a Dummy utilization cpu=1
    primitive b Dummy utilization cpu=1
    primitive c Dummy utilization cpu=1
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n2 )
    scores:
      a: n1=0 n2=0
      b: n1=0 n2=0
      c: n1=0 n2=0

the resource whose primary has the higher score gets scarce capacity first:
  config: |
    property placement-strategy=utilization
    node n1 utilization cpu=1
    node n2 utilization cpu=1
    primitive a Dummy utilization cpu=1
    primitive b Dummy utilization cpu=1
    location a-on-n1 a 10: n1
    location c-on-n1 c 50: n1
    colocation b-with-c 500000: b c
  expect:
    summary:
      - Start c ( n1 )
      - Start b ( n1 )
      - Start a ( n2 )
    scores:
      c: n1=50 n2=0
      b: n1=500000 n2=0
      a: n1=10 n2=0

a group competes for capacity with the scores of all its members:
  config: |
    property placement-strategy=utilization
    node n1 utilization cpu=1
    node n2 utilization cpu=1
    primitive a Dummy utilization cpu=1
    primitive b Dummy utilization cpu=1
    group grp b c d
    location a-on-n1 a 10: n1
    location d-on-n1 d 50: n1
  expect:
    summary:
      - Start b ( n1 )
      - Start c ( n1 )
      - Start d ( n1 )
      - Start a ( n2 )
    scores:
      b: n1=50 n2=0
      c: n1=50 n2=-INFINITY
      d: n1=50 n2=-INFINITY
      a: n1=10 n2=0

unique instances on one node are spread despite a positive tie:
  config: |
    clone a-clone a meta globally-unique=true clone-node-max=2 resource-stickiness=0
    location a-on-n1 a-clone 10: n1
    location a-on-n2 a-clone 10: n2
  status:
    n1: a:0, a:1
  expect:
    summary:
      - Move a:1 ( n1 -> n2 )
    scores:
      a:0: n1=10 n2=10
      a:1: n1=10 n2=10

a clone instance stays on a loaded node:
  config: |
    location a-on-n2 a 1: n2
    clone b-clone b meta clone-max=1 resource-stickiness=0
  status:
    n2: a, b
  expect:
    summary: []
    scores:
      a: n1=0 n2=1
      b:0: n1=0 n2=0

a clone instance that moves frees its node:
  config: |
    property placement-strategy=utilization
    node n1 utilization cpu=1
    node n2 utilization cpu=1
    primitive a Dummy utilization cpu=1
    clone a-clone a meta clone-max=1 priority=1
    primitive b Dummy utilization cpu=1
    colocation a-with-c 100: a-clone c
    location c-on-n2 c 10: n2
  status:
    n1: a
  expect:
    summary:
      - Move a:0 ( n1 -> n2 )
      - Start c ( n2 )
      - Start b ( n1 )
    scores:
      c: n1=0 n2=10
      a:0: n1=1 n2=100
      b: n1=0 n2=0
  changed_since_2_1_5: [scores]

stop-all-resources also stops clone instances:
  config: |
    property stop-all-resources=true
    clone a-clone a
  status:
    n1: a
  expect:
    summary:
      - Stop a:0 ( n1 ) due to node availability

a group instance that moves no longer counts as load:
  config: |
    group grp a b
    clone grp-clone grp meta clone-max=1 priority=1
    colocation grp-with-c 100: grp-clone c
    location c-on-n2 c 10: n2
    primitive d Dummy
    primitive e Dummy
    primitive f Dummy
  status:
    n1: a, b
  expect:
    summary:
      - Move a:0 ( n1 -> n2 )
      - Move b:0 ( n1 -> n2 )
      - Start c ( n2 )
      - Start d ( n1 )
      - Start e ( n1 )
      - Start f ( n1 )
    scores:
      c: n1=0 n2=10
      a:0: n1=2 n2=100
      b:0: n1=-INFINITY n2=0
      d: n1=0 n2=0
      e: n1=0 n2=0
      f: n1=0 n2=0

an instance that moves gives back exactly its capacity:
  config: |
    property placement-strategy=utilization
    node n1 utilization cpu=1
    node n2 utilization cpu=1
    primitive a Dummy utilization cpu=1
    clone a-clone a meta clone-max=1 priority=1
    primitive b Dummy utilization cpu=2
    colocation a-with-c 100: a-clone c
    location c-on-n2 c 10: n2
  status:
    n1: a
  expect:
    summary:
      - Move a:0 ( n1 -> n2 )
      - Start c ( n2 )

an instance that moves gives back exactly its load:
  config: |
    node n3
    clone a-clone a meta clone-max=1 priority=1
    colocation a-with-c 100: a-clone c
    location c-on-n3 c 10: n3
    primitive b Dummy
    primitive d Dummy
  status:
    n2: a
  expect:
    summary:
      - Move a:0 ( n2 -> n3 )
      - Start b ( n1 )
      - Start c ( n3 )
      - Start d ( n2 )

a primary needs room for its mandatory dependent:
  config: |
    property placement-strategy=utilization
    node n1 utilization cpu=1
    node n2 utilization cpu=1
    node n2 utilization cpu=2
    primitive a Dummy utilization cpu=1
    primitive b Dummy utilization cpu=1
    colocation a-with-b inf: a b
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n2 )
    scores:
      b: n1=0 n2=0
      a: n1=-INFINITY n2=0

a missing capacity counts as 0:
  config: |
    property placement-strategy=balanced
    node n2 utilization cpu=0
    primitive a Dummy
  expect:
    summary:
      - Start a ( n1 )

the current node wins a tie at a positive health score:
  config: |
    property node-health-strategy=progressive node-health-base=10
    primitive a Dummy
    primitive b Dummy
  status:
    n1: a, b
  expect:
    summary: []
