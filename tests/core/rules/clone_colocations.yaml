a mandatory dependent runs only where an instance runs:
  config: |
    clone b-clone b
    location b-on-n1 b-clone -inf: n1
    colocation a-with-b inf: a b-clone
  expect:
    summary:
      - Start a ( n2 )
      - Start b:0 ( n2 )
    scores:
      b:0: n1=-INFINITY n2=0
      b:1: n1=-INFINITY n2=-INFINITY
      a: n1=-INFINITY n2=0

an optional dependent prefers the nodes with an instance:
  config: |
    clone b-clone b meta clone-max=1
    location b-on-n2 b-clone 10: n2
    colocation a-with-b 50: a b-clone
  expect:
    summary:
      - Start a ( n2 )
      - Start b:0 ( n2 )
    scores:
      b:0: n1=0 n2=10
      a: n1=0 n2=50

an anti-colocated dependent avoids every instance:
  config: |
    node n3
    clone b-clone b meta clone-max=2
    colocation a-not-with-b -inf: a b-clone
  expect:
    summary:
      - Start a ( n3 )
      - Start b:0 ( n1 )
      - Start b:1 ( n2 )
    scores:
      b:0: n1=0 n2=0 n3=0
      b:1: n1=-INFINITY n2=0 n3=0
      a: n1=-INFINITY n2=-INFINITY n3=0

an optional anti-colocation with a clone leaves one node:
  config: |
    clone b-clone b
    colocation a-not-with-b -1: a b-clone
  expect:
    summary:
      - Start a ( n2 )
      - Start b:0 ( n1 )
      - Start b:1 ( n2 )
    scores:
      b:0: n1=0 n2=0
      b:1: n1=-INFINITY n2=0
      a: n1=-1 n2=0

a dependent avoids a blocked instance:
  config: |
    clone b-clone b
    colocation a-with-b inf: a b-clone
  status:
    n1: b failed-stop
    n2: b
  expect:
    summary:
      - Start a ( n2 )
    scores:
      b:1: n1=0 n2=1
      b:0: n1=-INFINITY n2=-INFINITY
      a: n1=-INFINITY n2=0

a dependent clone runs only on the primary's node:
  config: |
    clone a-clone a
    colocation a-with-b inf: a-clone b
    location b-on-n2 b 10: n2
  expect:
    summary:
      - Start b ( n2 )
      - Start a:0 ( n2 )
    scores:
      b: n1=0 n2=10
      a:0: n1=-INFINITY n2=0
      a:1: n1=-INFINITY n2=-INFINITY

an interleaved instance is paired with one instance:
  config: |
    clone a-clone a meta interleave=true
    clone b-clone b
    colocation a-with-b inf: a-clone b-clone
    location a-on-n2 a-clone 10: n2
  expect:
    summary:
      - Start a:0 ( n2 )
      - Start a:1 ( n1 )
      - Start b:0 ( n2 )
      - Start b:1 ( n1 )
    scores:
      b:0: n1=0 n2=10
      b:1: n1=0 n2=-INFINITY
      a:0: n1=-INFINITY n2=10
      a:1: n1=0 n2=-INFINITY
  changed_since_2_1_5: [summary, scores]

an instance that is not interleaved accepts any instance:
  config: |
    clone a-clone a
    clone b-clone b
    colocation a-with-b inf: a-clone b-clone
  expect:
    summary:
      - Start a:0 ( n1 )
      - Start a:1 ( n2 )
      - Start b:0 ( n1 )
      - Start b:1 ( n2 )
    scores:
      b:0: n1=0 n2=0
      b:1: n1=-INFINITY n2=0
      a:0: n1=0 n2=0
      a:1: n1=-INFINITY n2=0

an interleaved instance stops without a partner:
  config: |
    clone a-clone a meta interleave=true
    clone b-clone b meta target-role=Stopped
    colocation a-with-b inf: a-clone b-clone
  status:
    n1: a, b
  expect:
    summary:
      - Stop a:0 ( n1 ) due to node availability
      - Stop b:0 ( n1 ) due to node availability
    scores:
      b:0: n1=-INFINITY n2=-INFINITY
      b:1: n1=-INFINITY n2=-INFINITY
      a:0: n1=-INFINITY n2=-INFINITY
      a:1: n1=-INFINITY n2=-INFINITY

an optional interleaved instance runs without a partner:
  config: |
    clone a-clone a meta interleave=true
    clone b-clone b meta target-role=Stopped
    colocation a-with-b 50: a-clone b-clone
  expect:
    summary:
      - Start a:0 ( n1 )
      - Start a:1 ( n2 )
    scores:
      b:0: n1=-INFINITY n2=-INFINITY
      b:1: n1=-INFINITY n2=-INFINITY
      a:0: n1=0 n2=0
      a:1: n1=-INFINITY n2=0

an interleaved instance is not paired with a blocked one:
  config: |
    clone a-clone a meta interleave=true
    clone b-clone b
    colocation a-with-b inf: a-clone b-clone
  status:
    n1: b failed-stop
    n2: b
  expect:
    summary:
      - Start a:0 ( n2 )
    scores:
      b:1: n1=0 n2=1
      b:0: n1=-INFINITY n2=-INFINITY
      a:0: n1=-INFINITY n2=0
      a:1: n1=-INFINITY n2=-INFINITY

a dependent follows the promoted instance:
  config: |
    clone b-clone b meta promotable=true
    colocation a-with-b inf: a b-clone:Promoted
    location b-on-n2 b-clone 7: n2
  status:
    n2: master-b=10
  expect:
    summary:
      - Start a ( n2 )
      - Promote b:0 ( Stopped -> Promoted n2 )
      - Start b:1 ( n1 )
    scores:
      b:0: n1=0 n2=17
      b:1: n1=0 n2=-INFINITY
      b:0 promotion: n2=17
      b:1 promotion: n1=-1
      a: n1=-INFINITY n2=17

a dependent stops if no instance is promoted:
  config: |
    clone b-clone b meta promotable=true
    colocation a-with-b inf: a b-clone:Promoted
  status:
    n1: a, b
  expect:
    summary:
      - Stop a ( n1 ) due to node availability
      - Start b:1 ( n2 )
    scores:
      b:0: n1=1 n2=0
      b:1: n1=-INFINITY n2=0
      b:0 promotion: n1=-1
      b:1 promotion: n2=-1
      a: n1=-INFINITY n2=-INFINITY

an optional dependent prefers the promoted instance:
  config: |
    clone b-clone b meta promotable=true
    colocation a-with-b 50: a b-clone:Promoted
  status:
    n2: master-b=10
  expect:
    summary:
      - Start a ( n2 )
      - Promote b:0 ( Stopped -> Promoted n2 )
      - Start b:1 ( n1 )
    scores:
      b:0: n1=0 n2=10
      b:1: n1=0 n2=-INFINITY
      b:0 promotion: n2=10
      b:1 promotion: n1=-1
      a: n1=0 n2=50

a dependent can follow an unpromoted instance:
  config: |
    clone b-clone b meta promotable=true
    colocation a-with-b inf: a b-clone:Unpromoted
  status:
    n1: master-b=10
  expect:
    summary:
      - Start a ( n2 )
      - Promote b:0 ( Stopped -> Promoted n1 )
      - Start b:1 ( n2 )
    scores:
      b:0: n1=10 n2=0
      b:1: n1=-INFINITY n2=0
      b:0 promotion: n1=10
      b:1 promotion: n2=-1
      a: n1=-INFINITY n2=0

a colocation without a role accepts any promotable instance:
  config: |
    clone b-clone b meta promotable=true
    colocation a-with-b inf: a b-clone
  status:
    n2: master-b=10
  expect:
    summary:
      - Start a ( n1 )
      - Promote b:0 ( Stopped -> Promoted n2 )
      - Start b:1 ( n1 )
    scores:
      b:0: n1=0 n2=10
      b:1: n1=0 n2=-INFINITY
      b:0 promotion: n2=10
      b:1 promotion: n1=-1
      a: n1=0 n2=0

a dependent's preference decides the promotion:
  config: |
    clone b-clone b meta promotable=true
    colocation a-with-b inf: a b-clone:Promoted
    location a-on-n2 a 50: n2
  status:
    n1: master-b=10
    n2: master-b=5
  expect:
    summary:
      - Start a ( n2 )
      - Promote b:0 ( Stopped -> Promoted n2 )
      - Start b:1 ( n1 )
    scores:
      b:0: n1=10 n2=55
      b:1: n1=10 n2=-INFINITY
      b:0 promotion: n2=105
      b:1 promotion: n1=10
      a: n1=-INFINITY n2=105
  changed_since_2_1_5: [summary, scores]

an instance is promoted only on the node of a mandatory primary:
  config: |
    clone a-clone a meta promotable=true
    colocation a-with-b inf: a-clone:Promoted b
    location b-on-n2 b inf: n2
  status:
    n1: master-a=10
    n2: master-a=5
  expect:
    summary:
      - Start b ( n2 )
      - Promote a:1 ( Stopped -> Promoted n2 )
      - Start a:0 ( n1 )
    scores:
      b: n1=0 n2=INFINITY
      a:0: n1=10 n2=5
      a:1: n1=-INFINITY n2=5
      a:1 promotion: n2=INFINITY
      a:0 promotion: n1=-INFINITY

no instance is promoted without a mandatory primary:
  config: |
    clone a-clone a meta promotable=true
    primitive b Dummy meta target-role=Stopped
    colocation a-with-b inf: a-clone:Promoted b
  status:
    n1: master-a=10
    n2: master-a=5
  expect:
    summary:
      - Start a:0 ( n1 )
      - Start a:1 ( n2 )
    scores:
      b: n1=-INFINITY n2=-INFINITY
      a:0: n1=10 n2=5
      a:1: n1=-INFINITY n2=5
      a:0 promotion: n1=-INFINITY
      a:1 promotion: n2=-INFINITY

an optional primary adds to the promotion score:
  config: |
    clone a-clone a meta promotable=true
    colocation a-with-b 50: a-clone:Promoted b
    location b-on-n2 b 10: n2
  status:
    n1: master-a=10
    n2: master-a=5
  expect:
    summary:
      - Start b ( n2 )
      - Promote a:1 ( Stopped -> Promoted n2 )
      - Start a:0 ( n1 )
    scores:
      b: n1=0 n2=10
      a:0: n1=10 n2=5
      a:1: n1=-INFINITY n2=5
      a:1 promotion: n2=55
      a:0 promotion: n1=10
  changed_since_2_1_5: [summary, scores]

a colocation of the unpromoted role subtracts from the promotion score:
  config: |
    clone a-clone a meta promotable=true
    colocation a-with-b 50: a-clone:Unpromoted b
    location b-on-n1 b 10: n1
  status:
    n1: master-a=10
    n2: master-a=5
  expect:
    summary:
      - Start b ( n1 )
      - Promote a:1 ( Stopped -> Promoted n2 )
      - Start a:0 ( n1 )
    scores:
      b: n1=10 n2=0
      a:0: n1=10 n2=5
      a:1: n1=-INFINITY n2=5
      a:1 promotion: n2=5
      a:0 promotion: n1=-40
  changed_since_2_1_5: [summary, scores]

a mandatory colocation of the unpromoted role allows promotion elsewhere:
  config: |
    clone a-clone a meta promotable=true
    colocation a-with-b inf: a-clone:Unpromoted b
    location b-on-n1 b 10: n1
  status:
    n1: master-a=10
    n2: master-a=5
  expect:
    summary:
      - Start b ( n1 )
      - Promote a:1 ( Stopped -> Promoted n2 )
      - Start a:0 ( n1 )
    scores:
      b: n1=10 n2=0
      a:0: n1=10 n2=5
      a:1: n1=-INFINITY n2=5
      a:1 promotion: n2=5
      a:0 promotion: n1=-INFINITY

a primary in another role does not affect promotion:
  config: |
    clone a-clone a meta promotable=true
    colocation a-with-b 50: a-clone:Promoted b:Promoted
    location b-on-n2 b 10: n2
  status:
    n1: master-a=10
    n2: master-a=5
  expect:
    summary:
      - Start b ( n2 )
      - Promote a:0 ( Stopped -> Promoted n1 )
      - Start a:1 ( n2 )
    scores:
      b: n1=0 n2=10
      a:0: n1=10 n2=5
      a:1: n1=-INFINITY n2=5
      a:0 promotion: n1=10
      a:1 promotion: n2=5
  changed_since_2_1_5: [scores]

promoted with promoted restricts only the promotion:
  config: |
    clone a-clone a meta promotable=true
    clone b-clone b meta promotable=true
    colocation a-with-b inf: a-clone:Promoted b-clone:Promoted
  status:
    n1: master-a=10
    n2: master-a=5, master-b=100
  expect:
    summary:
      - Promote a:1 ( Stopped -> Promoted n2 )
      - Start a:0 ( n1 )
      - Promote b:0 ( Stopped -> Promoted n2 )
      - Start b:1 ( n1 )
    scores:
      b:0: n1=0 n2=100
      b:1: n1=0 n2=-INFINITY
      b:0 promotion: n2=100
      b:1 promotion: n1=-1
      a:0: n1=10 n2=5
      a:1: n1=-INFINITY n2=5
      a:1 promotion: n2=INFINITY
      a:0 promotion: n1=-INFINITY

an optional promoted with promoted adds to the promotion score:
  config: |
    clone a-clone a meta promotable=true
    clone b-clone b meta promotable=true
    colocation a-with-b 50: a-clone:Promoted b-clone:Promoted
  status:
    n1: master-a=10
    n2: master-a=5, master-b=100
  expect:
    summary:
      - Promote a:0 ( Stopped -> Promoted n2 )
      - Start a:1 ( n1 )
      - Promote b:0 ( Stopped -> Promoted n2 )
      - Start b:1 ( n1 )
    scores:
      b:0: n1=0 n2=100
      b:1: n1=0 n2=-INFINITY
      b:0 promotion: n2=100
      b:1 promotion: n1=-1
      a:0: n1=10 n2=55
      a:1: n1=10 n2=-INFINITY
      a:0 promotion: n2=55
      a:1 promotion: n1=10
  changed_since_2_1_5: [summary, scores]

an ordinary clone adds to the promotion score where it runs:
  config: |
    clone a-clone a meta promotable=true
    clone b-clone b meta clone-max=1
    location b-on-n2 b-clone 10: n2
    colocation a-with-b 50: a-clone:Promoted b-clone
  status:
    n1: master-a=10
    n2: master-a=5
  expect:
    summary:
      - Promote a:1 ( Stopped -> Promoted n2 )
      - Start a:0 ( n1 )
      - Start b:0 ( n2 )
    scores:
      b:0: n1=0 n2=10
      a:0: n1=10 n2=5
      a:1: n1=-INFINITY n2=5
      a:1 promotion: n2=55
      a:0 promotion: n1=10
  changed_since_2_1_5: [summary, scores]

a promoted group follows its primary:
  config: |
    group grp a b
    clone grp-clone grp meta promotable=true
    colocation grp-with-c 50: grp-clone:Promoted c
    location c-on-n2 c 10: n2
  status:
    n1: master-a=5, master-b=5
    n2: master-a=5, master-b=5
  expect:
    summary:
      - Start c ( n2 )
      - Promote a:1 ( Stopped -> Promoted n2 )
      - Promote b:1 ( Stopped -> Promoted n2 )
      - Start a:0 ( n1 )
      - Start b:0 ( n1 )
    scores:
      c: n1=0 n2=10
      a:0: n1=0 n2=0
      b:0: n1=0 n2=-INFINITY
      a:1: n1=-INFINITY n2=0
      b:1: n1=-INFINITY n2=0
      grp:1 promotion: n2=60
      grp:0 promotion: n1=10
  changed_since_2_1_5: [scores]

an anti-colocated resource starts after the demotion and stops before the promotion:
  config: |
    clone a-clone a meta promotable=true
    colocation b-not-with-a -inf: b a-clone:Promoted
  status:
    n1: a promote
    n2: a, b, master-a=10
  expect:
    summary:
      - Move b ( n2 -> n1 )
      - Promote a:1 ( Unpromoted -> Promoted n2 )
      - Demote a:0 ( Promoted -> Unpromoted n1 )
    graph:
      - a-clone demote
      - b stop n2
      - a demote n1 <- a-clone demote
      - a-clone demoted <- a demote n1, a-clone demote
      - a-clone promote <- a-clone demoted, b stop n2
      - b start n1 <- a-clone demoted, b stop n2
      - a promote n2 <- a-clone promote
      - a-clone promoted <- a promote n2

a resource that avoids the unpromoted role starts after the promotion and stops before the demotion:
  config: |
    clone a-clone a meta promotable=true
    colocation b-not-with-a -inf: b a-clone:Unpromoted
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

a blocked promotion blocks only the dependents of the promoted role:
  config: |
    clone c-clone c meta promotable=true clone-max=1
    primitive d Dummy meta target-role=Stopped
    order d-then-c d:start c-clone:promote
    colocation a-with-c inf: a c-clone
    colocation b-with-c inf: b c-clone:Promoted
  status:
    n1: c, master-c=10
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n1 ) due to colocation with c-clone (blocked)
      - Promote c:0 ( Unpromoted -> Promoted n1 ) due to unrunnable d start (blocked)

a blocked start blocks only the promotion of a promoted dependent:
  config: |
    clone a-clone a meta promotable=true
    primitive c Dummy meta target-role=Stopped
    order c-then-b c b
    colocation a-with-b inf: a-clone:Promoted b
  status:
    n1: master-a=10
    n2: master-a=5
  expect:
    summary:
      - Start b ( n1 ) due to unrunnable c start (blocked)
      - Promote a:0 ( Stopped -> Promoted n1 ) due to colocation with b (blocked)
      - Start a:1 ( n2 )

a clone whose instances are all blocked blocks its dependent:
  config: |
    clone b-clone b
    primitive c Dummy meta target-role=Stopped
    order c-then-b c b-clone
    colocation a-with-b inf: a b-clone
  expect:
    summary:
      - Start a ( n1 ) due to colocation with b-clone (blocked)
      - Start b:0 ( n1 ) due to unrunnable c start (blocked)
      - Start b:1 ( n2 ) due to unrunnable c start (blocked)

a mandatory clone adds nothing to the promotion score:
  config: |
    clone a-clone a meta promotable=true
    clone b-clone b
    colocation a-with-b inf: a-clone:Promoted b-clone
  status:
    n1: master-a=10
    n2: master-a=5
  expect:
    summary:
      - Promote a:0 ( Stopped -> Promoted n1 )
      - Start a:1 ( n2 )
      - Start b:0 ( n1 )
      - Start b:1 ( n2 )
    scores:
      b:0: n1=0 n2=0
      b:1: n1=-INFINITY n2=0
      a:0: n1=10 n2=5
      a:1: n1=-INFINITY n2=5
      a:0 promotion: n1=10
      a:1 promotion: n2=5

a stopped bundle adds nothing to the promotion score:
  config: |
    clone a-clone a meta promotable=true
    bundle web docker image=app replicas=1 meta target-role=Stopped
    colocation a-with-web 50: a-clone:Promoted web
  status:
    n1: master-a=10
    n2: master-a=5
  expect:
    summary:
      - Promote a:0 ( Stopped -> Promoted n1 )
      - Start a:1 ( n2 )
    scores:
      web-docker-0: n1=-INFINITY n2=-INFINITY
      a:0: n1=10 n2=5
      a:1: n1=-INFINITY n2=5
      a:0 promotion: n1=10
      a:1 promotion: n2=5

a missing interleaved partner adds nothing to the promotion score:
  config: |
    clone a-clone a meta promotable=true interleave=true
    clone b-clone b meta target-role=Stopped
    colocation a-with-b 50: a-clone:Promoted b-clone
  status:
    n1: master-a=10
    n2: master-a=5
  expect:
    summary:
      - Promote a:0 ( Stopped -> Promoted n1 )
      - Start a:1 ( n2 )
    scores:
      b:0: n1=-INFINITY n2=-INFINITY
      b:1: n1=-INFINITY n2=-INFINITY
      a:0: n1=10 n2=5
      a:1: n1=-INFINITY n2=5
      a:0 promotion: n1=10
      a:1 promotion: n2=5

an interleaved instance is not paired with a stopped one:
  config: |
    clone a-clone a meta interleave=true
    clone b-clone b
    location b-on-n1 b-clone -inf: n1
    colocation a-with-b inf: a-clone b-clone
  status:
    n1: a, b
    n2: a, b
  expect:
    summary:
      - Stop a:0 ( n1 ) due to node availability
      - Stop b:0 ( n1 ) due to node availability
    scores:
      b:1: n1=-INFINITY n2=1
      b:0: n1=-INFINITY n2=-INFINITY
      a:1: n1=-INFINITY n2=1
      a:0: n1=-INFINITY n2=-INFINITY

a colocation without a role does not change the promotion score:
  config: |
    clone a-clone a meta promotable=true
    colocation a-with-b 50: a-clone b
    location b-on-n2 b 10: n2
  status:
    n1: master-a=10
    n2: master-a=5
  expect:
    summary:
      - Start b ( n2 )
      - Promote a:1 ( Stopped -> Promoted n1 )
      - Start a:0 ( n2 )
    scores:
      b: n1=0 n2=10
      a:0: n1=10 n2=55
      a:1: n1=10 n2=-INFINITY
      a:1 promotion: n1=10
      a:0 promotion: n2=5
  changed_since_2_1_5: [summary, scores]

the preferences of a primary's primary count toward promotion:
  config: |
    clone a-clone a meta promotable=true
    colocation a-with-b 500000: a-clone:Promoted b
    colocation b-with-c inf: b c
    location c-on-n2 c 100: n2
  status:
    n1: master-a=10
    n2: master-a=5
  expect:
    summary:
      - Start b ( n2 )
      - Start c ( n2 )
      - Promote a:1 ( Stopped -> Promoted n2 )
      - Start a:0 ( n1 )
    scores:
      c: n1=0 n2=100
      b: n1=-INFINITY n2=0
      a:0: n1=10 n2=5
      a:1: n1=-INFINITY n2=5
      a:1 promotion: n2=500005
      a:0 promotion: n1=10
  changed_since_2_1_5: [scores]

an optional anti-colocation with the promoted role is ignored if one node is left:
  config: |
    clone b-clone b meta promotable=true
    colocation a-not-with-b -1: a b-clone:Promoted
  status:
    n1: master-b=10
    n2: offline
  expect:
    summary:
      - Start a ( n1 )
      - Promote b:0 ( Stopped -> Promoted n1 )
    scores:
      b:0: n1=10 n2=-INFINITY
      b:1: n1=-INFINITY n2=-INFINITY
      b:0 promotion: n1=10
      a: n1=0 n2=0

instances run unpromoted if the role that their promotion needs is missing:
  config: |
    clone a-clone a meta promotable=true
    clone b-clone b meta promotable=true target-role=Stopped
    colocation a-with-b inf: a-clone:Promoted b-clone:Unpromoted
  status:
    n1: master-a=10
    n2: master-a=5
  expect:
    summary:
      - Start a:0 ( n1 )
      - Start a:1 ( n2 )
    scores:
      b:0: n1=-INFINITY n2=-INFINITY
      b:1: n1=-INFINITY n2=-INFINITY
      a:0: n1=10 n2=5
      a:1: n1=-INFINITY n2=5
      a:0 promotion: n1=-INFINITY
      a:1 promotion: n2=-INFINITY

every member of an interleaved group stops without a partner:
  config: |
    group grp a b
    clone grp-clone grp meta interleave=true
    clone c-clone c meta target-role=Stopped
    colocation grp-with-c inf: grp-clone c-clone
  status:
    n1: a, b, c
  expect:
    summary:
      - Stop a:0 ( n1 ) due to node availability
      - Stop b:0 ( n1 ) due to node availability
      - Stop c:0 ( n1 ) due to node availability
    scores:
      c:0: n1=-INFINITY n2=-INFINITY
      c:1: n1=-INFINITY n2=-INFINITY
      a:0: n1=-INFINITY n2=-INFINITY
      b:0: n1=-INFINITY n2=-INFINITY
      a:1: n1=-INFINITY n2=-INFINITY
      b:1: n1=-INFINITY n2=-INFINITY

a clone stops if its primary may have no instances:
  config: |
    clone a-clone a meta interleave=true
    clone b-clone b meta clone-max=0
    colocation a-with-b inf: a-clone b-clone
  status:
    n1: a, b
  expect:
    summary:
      - Stop a:0 ( n1 ) due to node availability
      - Stop b:0 ( n1 ) due to node availability
    scores:
      a:0: n1=-INFINITY n2=-INFINITY
      a:1: n1=-INFINITY n2=-INFINITY

a clone that is still being placed adds nothing to a promotion score:
  config: |
    clone a-clone a
    clone b-clone b meta promotable=true
    colocation a-with-b 50: a-clone b-clone
    colocation b-with-a 50: b-clone:Promoted a-clone
  status:
    n1: master-b=10
  expect:
    summary:
      - Start a:0 ( n1 )
      - Start a:1 ( n2 )
      - Promote b:0 ( Stopped -> Promoted n1 )
      - Start b:1 ( n2 )
    scores:
      b:0: n1=10 n2=0
      b:1: n1=-INFINITY n2=0
      b:0 promotion: n1=10
      b:1 promotion: n2=-1
      a:0: n1=52 n2=50
      a:1: n1=-INFINITY n2=50
  changed_since_2_1_5: [scores]

a group that is still being placed adds nothing to a promotion score:
  config: |
    group grp a
    clone b-clone b meta promotable=true
    colocation grp-with-b 50: grp b-clone
    colocation b-with-grp 50: b-clone:Promoted grp
  status:
    n1: master-b=10
  expect:
    summary:
      - Start a ( n1 )
      - Promote b:0 ( Stopped -> Promoted n1 )
      - Start b:1 ( n2 )
    scores:
      b:0: n1=10 n2=0
      b:1: n1=-INFINITY n2=0
      b:0 promotion: n1=10
      b:1 promotion: n2=-1
      a: n1=52 n2=51

a bundle that is still being placed adds nothing to a promotion score:
  config: |
    bundle web docker image=app replicas=1
    clone b-clone b meta promotable=true
    colocation web-with-b 50: web b-clone
    colocation b-with-web 50: b-clone:Promoted web
  status:
    n1: master-b=10
  expect:
    summary:
      - Start web-docker-0 ( n1 )
      - Promote b:0 ( Stopped -> Promoted n1 )
      - Start b:1 ( n2 )
    scores:
      b:0: n1=10 n2=0
      b:1: n1=-INFINITY n2=0
      b:0 promotion: n1=10
      b:1 promotion: n2=-1
      web-docker-0: n1=51 n2=50

a colocation adds nothing to the promotion score of a group whose first member is stopped:
  config: |
    primitive a Dummy meta target-role=Stopped
    primitive b Dummy meta is-managed=false
    group grp a b
    clone grp-clone grp meta promotable=true
    colocation grp-with-c 10: grp-clone:Promoted c
  status:
    n1: b, master-b=10
  expect:
    summary:
      - Start c ( n1 )
    scores:
      c: n1=0 n2=0
      a:0: n1=-INFINITY n2=-INFINITY
      b:0: n1=-INFINITY n2=-INFINITY
      a:1: n1=-INFINITY n2=-INFINITY
      b:1: n1=-INFINITY n2=-INFINITY
      grp:0 promotion: n1=-1

each member of a group that is not collocated adds to the promotion score:
  config: |
    clone a-clone a meta promotable=true
    group grp b c meta collocated=false resource-stickiness=1000
    colocation a-with-grp 100: a-clone:Promoted grp
  status:
    n1: a, master-a=10
    n2: a, b, c, master-a=5
  expect:
    summary:
      - Promote a:1 ( Unpromoted -> Promoted n2 )
    scores:
      b: n1=0 n2=1000
      c: n1=0 n2=1000
      a:0: n1=11 n2=0
      a:1: n1=-INFINITY n2=6
      a:0 promotion: n1=10
      a:1 promotion: n2=205
  changed_since_2_1_5: [summary, scores]

a promoted group that is not collocated gets a colocation's score for each member:
  config: |
    group grp a b meta collocated=false
    clone grp-clone grp meta promotable=true
    location c-on-n2 c 1000: n2
    colocation grp-with-c 100: grp-clone:Promoted c
  status:
    n1: a, b, master-a=10, master-b=10
    n2: a, b, c, master-a=5, master-b=5
  expect:
    summary:
      - Promote a:1 ( Unpromoted -> Promoted n2 )
      - Promote b:1 ( Unpromoted -> Promoted n2 )
    scores:
      c: n1=0 n2=1000
      a:0: n1=1 n2=0
      b:0: n1=1 n2=0
      a:1: n1=0 n2=1
      b:1: n1=0 n2=1
      grp:0 promotion: n1=20
      grp:1 promotion: n2=210
  changed_since_2_1_5: [summary, scores]
