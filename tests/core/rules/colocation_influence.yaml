a primary takes on the preferences of a mandatory dependent:
  config: |
    colocation a-with-b inf: a b
    location a-on-n2 a 10: n2
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n2 )
    scores:
      b: n1=0 n2=10
      a: n1=-INFINITY n2=10

a primary avoids a node from which its dependent is banned:
  config: |
    colocation a-with-b inf: a b
    location a-on-n1 a -inf: n1
    location b-on-n1 b 100: n1
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n2 )
    scores:
      b: n1=-INFINITY n2=0
      a: n1=-INFINITY n2=0

an optional dependent's preferences count in proportion:
  config: |
    colocation a-with-b 250000: a b
    location a-on-n1 a 10: n1
    location a-on-n2 a -10: n2
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n1 )
    scores:
      b: n1=3 n2=-3
      a: n1=250010 n2=-10

a small preference never rounds to zero:
  config: |
    colocation a-with-b 1: a b
    location a-on-n2 a 1: n2
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n2 )
    scores:
      b: n1=0 n2=1
      a: n1=0 n2=2

a small preference of an anti-colocated dependent counts as -1:
  config: |
    colocation a-not-with-b -1: a b
    location a-on-n1 a 1: n1
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n2 )
    scores:
      b: n1=-1 n2=0
      a: n1=1 n2=-1

weights multiply along a chain:
  config: |
    colocation a-with-b 500000: a b
    colocation b-with-c 500000: b c
    location a-on-n2 a 100: n2
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n2 )
      - Start c ( n2 )
    scores:
      c: n1=0 n2=25
      b: n1=0 n2=500050
      a: n1=0 n2=500100
  changed_since_2_1_5: [scores]

a preference counts once for each chain that leads to the primary:
  config: |
    colocation a-with-b inf: a b
    colocation a-with-c inf: a c
    colocation b-with-d inf: b d
    colocation c-with-d inf: c d
    location a-on-n2 a 10: n2
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n2 )
      - Start c ( n2 )
      - Start d ( n2 )
    scores:
      d: n1=0 n2=20
      b: n1=-INFINITY n2=10
      c: n1=-INFINITY n2=10
      a: n1=-INFINITY n2=10

an indirect dependent that cannot run is ignored:
  config: |
    colocation a-with-b inf: a b
    colocation b-with-c inf: b c
    location a-on-n1 a -inf: n1
    location a-on-n2 a -inf: n2
    location b-on-n2 b 10: n2
  expect:
    summary:
      - Start b ( n2 )
      - Start c ( n2 )
    scores:
      c: n1=0 n2=10
      b: n1=-INFINITY n2=10
      a: n1=-INFINITY n2=-INFINITY

a primary takes the best available score among nodes with the same attribute:
  config: |
    node n3
    node n4
    colocation a-with-b inf: a b node-attribute=site
    location a-on-n2 a 10: n2
    location a-on-n3 a 20: n3
    location a-on-n4 a 90: n4
  status:
    n1: site=west
    n2: site=east
    n3: site=east
    n4: site=east, standby=on
  expect:
    summary:
      - Start a ( n3 )
      - Start b ( n2 )
    scores:
      b: n1=0 n2=20 n3=20 n4=20
      a: n1=-INFINITY n2=10 n3=20 n4=90

a primary avoids a node that its dependent has not opted in to:
  config: |
    property symmetric-cluster=false
    colocation a-with-b inf: a b
    location a-on-n2 a 0: n2
    location b-on-n1 b 10: n1
    location b-on-n2 b 0: n2
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n2 )
    scores:
      b: n1=-INFINITY n2=0
      a: n2=0

a dependent without influence does not move an active primary:
  config: |
    <rsc_colocation id="a-with-b" rsc="a" with-rsc="b" score="INFINITY" influence="false"/>
    location a-on-n1 a -inf: n1
  status:
    n1: a, b
  expect:
    summary:
      - Stop a ( n1 ) due to node availability
    scores:
      b: n1=0 n2=0
      a: n1=-INFINITY n2=-INFINITY

a noncritical dependent influences where its primary starts:
  config: |
    primitive a Dummy meta critical=false
    colocation a-with-b inf: a b
    location a-on-n2 a 10: n2
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n2 )
    scores:
      b: n1=0 n2=10
      a: n1=-INFINITY n2=10

a noncritical indirect dependent does not move an active primary:
  config: |
    primitive a Dummy meta critical=false
    colocation a-with-b inf: a b
    colocation b-with-c inf: b c
    location a-on-n2 a 10: n2
  status:
    n1: a, b, c
  expect:
    summary: []
    scores:
      c: n1=0 n2=0
      b: n1=0 n2=-INFINITY
      a: n1=0 n2=-INFINITY

a primary leaves the only node that an anti-colocated dependent can use:
  config: |
    colocation a-not-with-b -inf: a b
    location a-on-n2 a -inf: n2
  status:
    n1: b
  expect:
    summary:
      - Start a ( n1 )
      - Move b ( n1 -> n2 )
    scores:
      b: n1=0 n2=INFINITY
      a: n1=0 n2=-INFINITY
  changed_since_2_1_5: [summary, scores]

a primary that is sticky enough does not make room:
  config: |
    primitive b Dummy meta resource-stickiness=50
    colocation a-not-with-b -inf: a b
    location a-on-n2 a -50: n2
  status:
    n1: b
  expect:
    summary: []
    scores:
      b: n1=50 n2=0
      a: n1=-INFINITY n2=-50

a primary makes room for a dependent with a score of -1 elsewhere:
  config: |
    colocation a-not-with-b -inf: a b
    location a-on-n2 a -1: n2
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n2 )
    scores:
      b: n1=0 n2=1
      a: n1=0 n2=-INFINITY
  changed_since_2_1_5: [summary, scores]

a primary does not make room if the dependent has a choice:
  config: |
    node n3
    colocation a-not-with-b -inf: a b
    location a-on-n1 a -inf: n1
    location a-on-n2 a 5: n2
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n1 )
    scores:
      b: n1=0 n2=-5 n3=0
      a: n1=-INFINITY n2=5 n3=0

the dependent with the higher priority wins a conflict:
  config: |
    primitive b Dummy meta priority=1
    colocation a-with-c inf: a c
    colocation b-with-c inf: b c
    location a-on-n2 a -inf: n2
    location b-on-n1 b -inf: n1
  expect:
    summary:
      - Start b ( n2 )
      - Start c ( n2 )
    scores:
      c: n1=-INFINITY n2=0
      b: n1=-INFINITY n2=0
      a: n1=-INFINITY n2=-INFINITY

the dependent with the first name wins a conflict:
  config: |
    colocation b-with-c inf: b c
    colocation a-with-c inf: a c
    location a-on-n1 a -inf: n1
    location b-on-n2 b -inf: n2
  expect:
    summary:
      - Start a ( n2 )
      - Start c ( n2 )
    scores:
      c: n1=-INFINITY n2=0
      a: n1=-INFINITY n2=0
      b: n1=-INFINITY n2=-INFINITY

a group wins a conflict with a primitive:
  config: |
    group grp b
    colocation a-with-c inf: a c
    colocation grp-with-c inf: grp c
    location a-on-n2 a -inf: n2
    location grp-on-n1 grp -inf: n1
  expect:
    summary:
      - Start c ( n2 )
      - Start b ( n2 )
    scores:
      c: n1=-INFINITY n2=0
      a: n1=-INFINITY n2=-INFINITY
      b: n1=-INFINITY n2=0

a clone wins a conflict with a group:
  config: |
    group grp a
    clone web b meta clone-max=1
    colocation grp-with-c inf: grp c
    colocation web-with-c inf: web c
    location grp-on-n2 grp -inf: n2
    location web-on-n1 web -inf: n1
  expect:
    summary:
      - Start c ( n2 )
      - Start b:0 ( n2 )
    scores:
      c: n1=-INFINITY n2=0
      a: n1=-INFINITY n2=-INFINITY
      b:0: n1=-INFINITY n2=0

a promotable clone wins a conflict with another clone:
  config: |
    clone a-clone a meta clone-max=1
    clone b-clone b meta promotable=true clone-max=1
    colocation a-with-c inf: a-clone c
    colocation b-with-c inf: b-clone c
    location a-on-n2 a-clone -inf: n2
    location b-on-n1 b-clone -inf: n1
  expect:
    summary:
      - Start c ( n2 )
      - Start b:0 ( n2 )
    scores:
      c: n1=-INFINITY n2=0
      a:0: n1=-INFINITY n2=-INFINITY
      b:0: n1=-INFINITY n2=0
      b:0 promotion: n2=-1

a bundle wins a conflict with a clone:
  config: |
    clone a-clone a meta clone-max=1
    bundle web docker image=app replicas=1
    colocation a-with-c inf: a-clone c
    colocation web-with-c inf: web c
    location a-on-n2 a-clone -inf: n2
    location web-on-n1 web -inf: n1
  expect:
    summary:
      - Start c ( n2 )
      - Start web-docker-0 ( n2 )
    scores:
      c: n1=-INFINITY n2=0
      a:0: n1=-INFINITY n2=-INFINITY
      web-docker-0: n1=-INFINITY n2=0

the primary with the higher priority wins among optional anti-colocations:
  config: |
    primitive c Dummy meta priority=1
    colocation a-not-with-c -50: a c
    colocation a-not-with-b -50: a b
    location b-on-n1 b 10: n1
    location c-on-n2 c 10: n2
  expect:
    summary:
      - Start c ( n2 )
      - Start a ( n1 )
      - Start b ( n1 )
    scores:
      c: n1=0 n2=10
      b: n1=10 n2=-1
      a: n1=0 n2=-50
  changed_since_2_1_5: [scores]

a dependent chooses the node of a clone with few instances:
  config: |
    clone b-clone b meta clone-max=1
    colocation a-with-b inf: a b-clone
    location a-on-n2 a 10: n2
  expect:
    summary:
      - Start a ( n2 )
      - Start b:0 ( n2 )
    scores:
      b:0: n1=0 n2=10
      a: n1=-INFINITY n2=10

a dependent cannot ban a clone from a node:
  config: |
    node n3
    clone b-clone b meta clone-max=2
    colocation a-with-b inf: a b-clone
    location a-on-n1 a -inf: n1
    location a-on-n2 a -inf: n2
    location b-on-n1 b-clone 10: n1
  expect:
    summary:
      - Start a ( n3 )
      - Start b:0 ( n3 )
      - Start b:1 ( n1 )
    scores:
      b:0: n1=-INFINITY n2=-INFINITY n3=0
      b:1: n1=10 n2=0 n3=-INFINITY
      a: n1=-INFINITY n2=-INFINITY n3=0

an indirect dependent cannot restore a clone's reduced score:
  config: |
    node n3
    clone c-clone c meta clone-max=2
    colocation b-with-c inf: b c-clone
    colocation a-with-b inf: a b
    location b-on-n1 b -2: n1
    location a-on-n1 a 50: n1
    location a-on-n2 a 5: n2
    location c-on-n1 c-clone 1: n1
    location c-on-n3 c-clone 3: n3
    location b-on-n3 b -3: n3
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n1 )
      - Start c:0 ( n1 )
      - Start c:1 ( n2 )
    scores:
      c:0: n1=49 n2=5 n3=0
      c:1: n1=-INFINITY n2=5 n3=0
      b: n1=48 n2=5 n3=-INFINITY
      a: n1=50 n2=-INFINITY n3=-INFINITY

a dependent does not move the instances of a clone that runs everywhere:
  config: |
    clone b-clone b
    colocation a-with-b inf: a b-clone
    location a-on-n1 a -inf: n1
  status:
    n1: b
    n2: b
  expect:
    summary:
      - Start a ( n2 )
    scores:
      b:0: n1=1 n2=-INFINITY
      b:1: n1=-INFINITY n2=1
      a: n1=-INFINITY n2=0
  changed_since_2_1_5: [scores]

an optional dependent's ban counts in proportion:
  config: |
    node n3
    colocation a-with-b 100: a b
    location a-on-n1 a -inf: n1
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n2 )
    scores:
      b: n1=-100 n2=0 n3=0
      a: n1=-INFINITY n2=100 n3=0

a primary ignores an anti-colocated dependent's small dislike if it has a choice:
  config: |
    node n3
    colocation a-not-with-b -inf: a b
    location a-on-n1 a -1: n1
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n1 )
    scores:
      b: n1=0 n2=0 n3=0
      a: n1=-INFINITY n2=0 n3=0

a clone keeps a score of 1 where its dependent is banned:
  config: |
    node n3
    clone b-clone b meta clone-max=1
    colocation a-with-b inf: a b-clone
    location a-on-n2 a -inf: n2
    location b-on-n2 b-clone 1: n2
    location a-on-n1 a -inf: n1
  expect:
    summary:
      - Start a ( n3 )
      - Start b:0 ( n3 )
    scores:
      b:0: n1=-INFINITY n2=-INFINITY n3=0
      a: n1=-INFINITY n2=-INFINITY n3=0

a dependent can reduce a clone's score to exactly 0:
  config: |
    clone b-clone b meta clone-max=1
    colocation a-with-b inf: a b-clone
    location a-on-n2 a -5: n2
    location b-on-n2 b-clone 5: n2
  expect:
    summary:
      - Start a ( n1 )
      - Start b:0 ( n1 )
    scores:
      b:0: n1=0 n2=0
      a: n1=0 n2=-INFINITY

the order of the constraints does not decide a conflict:
  config: |
    colocation a-with-c inf: a c
    colocation b-with-c inf: b c
    location a-on-n1 a -inf: n1
    location b-on-n2 b -inf: n2
  expect:
    summary:
      - Start a ( n2 )
      - Start c ( n2 )
    scores:
      c: n1=-INFINITY n2=0
      a: n1=-INFINITY n2=0
      b: n1=-INFINITY n2=-INFINITY

the order of the constraints does not decide among optional anti-colocations:
  config: |
    colocation c-not-with-a -50: c a
    colocation c-not-with-b -50: c b
    location a-on-n1 a 10: n1
    location b-on-n2 b 10: n2
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n2 )
      - Start c ( n2 )
    scores:
      a: n1=10 n2=0
      b: n1=0 n2=10
      c: n1=-50 n2=0

the last of two colocations with the same primary is applied first:
  config: |
    colocation a-not-with-b -30: a b
    colocation a-not-with-b-again -40: a b
    location a-on-n1 a 50: n1
  status:
    n2: offline
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n1 )
    scores:
      b: n1=0 n2=0
      a: n1=10 n2=0

a clone's score that would drop to -1 does not ban the node:
  config: |
    node n3
    clone b-clone b meta clone-max=2
    colocation a-with-b inf: a b-clone
    location a-on-n2 a -6: n2
    location b-on-n2 b-clone 5: n2
    location b-on-n3 b-clone -inf: n3
  expect:
    summary:
      - Start a ( n1 )
      - Start b:0 ( n1 )
      - Start b:1 ( n2 )
    scores:
      b:0: n1=0 n2=-1 n3=-INFINITY
      b:1: n1=-INFINITY n2=5 n3=-INFINITY
      a: n1=0 n2=-6 n3=-INFINITY
