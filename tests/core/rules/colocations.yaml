a mandatory dependent is banned from all nodes but its primary's:
  config: |
    colocation a-with-b inf: a b
    location b-on-n2 b 10: n2
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n2 )
    scores:
      b: n1=0 n2=10
      a: n1=-INFINITY n2=0

a mandatory dependent stops with its primary:
  config: |
    primitive b Dummy meta target-role=Stopped
    colocation a-with-b inf: a b
  status:
    n1: a, b
  expect:
    summary:
      - Stop a ( n1 ) due to node availability
      - Stop b ( n1 ) due to node availability
    scores:
      b: n1=-INFINITY n2=-INFINITY
      a: n1=-INFINITY n2=-INFINITY

a primary runs without its dependent:
  config: |
    colocation a-with-b inf: a b
    location a-on-n1 a -inf: n1
    location a-on-n2 a -inf: n2
  expect:
    summary:
      - Start b ( n1 )
    scores:
      b: n1=0 n2=0
      a: n1=-INFINITY n2=-INFINITY

an optional colocation adds its score on the primary's node:
  config: |
    colocation a-with-b 50: a b
    location b-on-n2 b 10: n2
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n2 )
    scores:
      b: n1=0 n2=10
      a: n1=0 n2=50

a stronger preference outweighs an optional colocation:
  config: |
    colocation a-with-b 50: a b
    location a-on-n1 a 60: n1
    location b-on-n2 b 10: n2
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n2 )
    scores:
      b: n1=1 n2=10
      a: n1=60 n2=50

an optional dependent runs without its primary:
  config: |
    primitive b Dummy meta target-role=Stopped
    colocation a-with-b 50: a b
  expect:
    summary:
      - Start a ( n1 )
    scores:
      b: n1=-INFINITY n2=-INFINITY
      a: n1=0 n2=0

a stopped primary lowers the scores of an optional dependent:
  config: |
    primitive b Dummy meta target-role=Stopped
    colocation a-with-b 50: a b
    location a-on-n2 a 80: n2
  expect:
    summary:
      - Start a ( n2 )
    scores:
      b: n1=-INFINITY n2=-INFINITY
      a: n1=-50 n2=30

a score of 0 has no effect:
  config: |
    colocation a-with-b 0: a b
    location a-on-n2 a 10: n2
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n1 )
    scores:
      a: n1=0 n2=10
      b: n1=0 n2=0

a mandatory anti-colocation bans the primary's node:
  config: |
    colocation a-not-with-b -inf: a b
    location b-on-n1 b 10: n1
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n1 )
    scores:
      b: n1=10 n2=0
      a: n1=-INFINITY n2=0

a mandatory anti-colocation stops the dependent if one node is left:
  config: |
    colocation a-not-with-b -inf: a b
  status:
    n1: a, b
    n2: offline
  expect:
    summary:
      - Stop a ( n1 ) due to node availability
    scores:
      b: n1=0 n2=0
      a: n1=-INFINITY n2=0

an optional anti-colocation subtracts its score on the primary's node:
  config: |
    colocation a-not-with-b -50: a b
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n1 )
    scores:
      b: n1=0 n2=0
      a: n1=-50 n2=0

an optional anti-colocation is ignored if one node is left:
  config: |
    colocation a-not-with-b -1: a b
  status:
    n2: standby=on
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n1 )
    scores:
      b: n1=0 n2=0
      a: n1=0 n2=0

a stopped primary satisfies an anti-colocation:
  config: |
    primitive b Dummy meta target-role=Stopped
    colocation a-not-with-b -inf: a b
    colocation c-not-with-b -1: c b
  expect:
    summary:
      - Start a ( n1 )
      - Start c ( n2 )
    scores:
      b: n1=-INFINITY n2=-INFINITY
      a: n1=0 n2=0
      c: n1=0 n2=0

anti-colocated resources leave a node before the other one starts there:
  config: |
    colocation a-not-with-b -inf: a b
    location b-on-n1 b inf: n1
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
      - a start n2 <- a stop n1, b stop n2
      - b start n1 <- a stop n1, b stop n2

anti-colocated resources on different nodes do not wait for each other:
  config: |
    primitive a Dummy meta target-role=Stopped
    colocation a-not-with-b -inf: a b
    location b-on-n2 b inf: n2
  status:
    n1: a
  expect:
    summary:
      - Stop a ( n1 ) due to node availability
      - Start b ( n2 )
    graph:
      - a stop n1
      - b start n2

node-attribute colocates on any node with the same value:
  config: |
    node n3
    colocation a-with-b inf: a b node-attribute=site
    location b-on-n2 b 10: n2
  status:
    n1: site=west
    n2: site=east
    n3: site=EAST
  expect:
    summary:
      - Start a ( n3 )
      - Start b ( n2 )
    scores:
      b: n1=0 n2=10 n3=0
      a: n1=-INFINITY n2=0 n3=0

node-attribute separates from all nodes with the same value:
  config: |
    node n3
    colocation a-not-with-b -inf: a b node-attribute=site
  status:
    n1: site=east
    n2: site=east
    n3: site=west
  expect:
    summary:
      - Start a ( n3 )
      - Start b ( n1 )
    scores:
      b: n1=0 n2=0 n3=0
      a: n1=-INFINITY n2=-INFINITY n3=0

resources in a colocation loop run together:
  config: |
    colocation a-with-b inf: a b
    colocation b-with-a inf: b a
    location a-on-n2 a 10: n2
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n2 )
    scores:
      b: n1=0 n2=10
      a: n1=-INFINITY n2=30

mandatory colocations are applied before optional ones:
  config: |
    colocation a-not-with-b -50: a b
    colocation a-with-c inf: a c
    location b-on-n1 b inf: n1
    location c-on-n1 c 10: n1
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n1 )
      - Start c ( n1 )
    scores:
      c: n1=10 n2=0
      b: n1=INFINITY n2=50
      a: n1=0 n2=-INFINITY
  changed_since_2_1_5: [summary, scores]

a dependent stops if its two primaries are apart:
  config: |
    colocation a-with-b inf: a b
    colocation a-with-c inf: a c
    location b-on-n1 b -inf: n1
    location c-on-n2 c -inf: n2
  expect:
    summary:
      - Start b ( n2 )
      - Start c ( n1 )
    scores:
      b: n1=-INFINITY n2=0
      c: n1=0 n2=-INFINITY
      a: n1=-INFINITY n2=-INFINITY

the Started role means any role:
  config: |
    colocation a-with-b inf: a:Started b:Started
    location b-on-n2 b 10: n2
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n2 )
    scores:
      b: n1=0 n2=10
      a: n1=-INFINITY n2=0

a colocation with a role that the primary lacks has no effect:
  config: |
    colocation a-with-b inf: a b:Promoted
    location b-on-n2 b 10: n2
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n2 )
    scores:
      b: n1=0 n2=10
      a: n1=0 n2=0

a colocation of a role that the dependent lacks has no effect:
  config: |
    colocation a-with-b inf: a:Promoted b
    location b-on-n2 b 10: n2
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n2 )
    scores:
      b: n1=0 n2=10
      a: n1=0 n2=0

a dependent cannot start if the start of its primary is blocked:
  config: |
    primitive d Dummy meta target-role=Stopped
    order d-then-c d c
    colocation b-with-c inf: b c
    colocation a-with-b inf: a b
  expect:
    summary:
      - Start a ( n1 ) due to colocation with b (blocked)
      - Start b ( n1 ) due to colocation with c (blocked)
      - Start c ( n1 ) due to unrunnable d start (blocked)
    graph: []

a blocked start does not block an optional dependent:
  config: |
    primitive d Dummy meta target-role=Stopped
    order d-then-c d c
    colocation a-with-c 50: a c
    colocation b-with-c inf: b c
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n1 ) due to colocation with c (blocked)
      - Start c ( n1 ) due to unrunnable d start (blocked)
    graph:
      - a start n1

a blocked start blocks every member of a dependent group:
  config: |
    primitive d Dummy meta target-role=Stopped
    order d-then-c d c
    group grp a b
    colocation grp-with-c inf: grp c
  expect:
    summary:
      - Start c ( n1 ) due to unrunnable d start (blocked)
      - Start a ( n1 ) due to colocation with c (blocked)
      - Start b ( n1 ) due to colocation with c (blocked)
    graph:
      - grp running <- a start n1, b start n1, grp start

a dependent cannot start if its primary lacks quorum:
  config: |
    primitive a Dummy meta requires=nothing
    colocation a-with-b inf: a b
  quorum: false
  expect:
    summary:
      - Start a ( n1 ) due to colocation with b (blocked)
      - Start b ( n1 ) due to no quorum (blocked)
    graph: []

a blocked dependent blocks what is ordered after it:
  config: |
    primitive d Dummy meta target-role=Stopped
    order d-then-c d c
    colocation b-with-c inf: b c
    order b-then-a b a
  expect:
    summary:
      - Start a ( n1 ) due to unrunnable b start (blocked)
      - Start b ( n2 ) due to colocation with c (blocked)
      - Start c ( n2 ) due to unrunnable d start (blocked)
    graph: []

a dependent that is already blocked keeps its own reason:
  config: |
    colocation a-with-b inf: a b
    colocation b-with-a inf: b a
  quorum: false
  expect:
    summary:
      - Start a ( n1 ) due to no quorum (blocked)
      - Start b ( n1 ) due to no quorum (blocked)
