each member of a set depends on the previous one:
  config: |
    primitive b Dummy meta target-role=Stopped
    colocation set inf: a b c
  expect:
    summary:
      - Start a ( n1 )
    scores:
      a: n1=0 n2=0
      b: n1=-INFINITY n2=-INFINITY
      c: n1=-INFINITY n2=-INFINITY

a set with a finite score prefers the previous member's node:
  config: |
    colocation set 1: a b c
    location a-on-n2 a 10: n2
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n2 )
      - Start c ( n2 )
    scores:
      a: n1=0 n2=10
      b: n1=0 n2=1
      c: n1=0 n2=1

a negative score separates every pair in a set:
  config: |
    colocation set -inf: a b c
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n2 )
    scores:
      a: n1=0 n2=0
      b: n1=-INFINITY n2=0
      c: n1=-INFINITY n2=-INFINITY

a score of -1 applies to every pair in a set:
  config: |
    node n3
    colocation set -1: a b c
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n2 )
      - Start c ( n3 )
    scores:
      a: n1=0 n2=0 n3=0
      b: n1=-1 n2=0 n3=0
      c: n1=-1 n2=-1 n3=0

the members of a nonsequential set are independent:
  config: |
    primitive a Dummy meta target-role=Stopped
    colocation set inf: ( a b ) c
    location c-on-n2 c 10: n2
  expect:
    summary:
      - Start b ( n2 )
      - Start c ( n2 )
    scores:
      c: n1=0 n2=10
      a: n1=-INFINITY n2=-INFINITY
      b: n1=-INFINITY n2=0

a set depends on every member of a nonsequential set:
  config: |
    primitive b Dummy meta target-role=Stopped
    colocation set inf: a ( b c )
  expect:
    summary:
      - Start c ( n1 )
    scores:
      b: n1=-INFINITY n2=-INFINITY
      c: n1=0 n2=0
      a: n1=-INFINITY n2=-INFINITY

the first member of a set depends on the last member of the next set:
  config: |
    colocation set 50: a b c:Started d:Started e:Started
    location c-on-n2 c 10: n2
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n2 )
      - Start c ( n2 )
      - Start d ( n2 )
      - Start e ( n2 )
    scores:
      c: n1=0 n2=10
      d: n1=0 n2=50
      e: n1=0 n2=50
      a: n1=0 n2=50
      b: n1=0 n2=50

a set's score overrides the constraint's:
  config: |
    <rsc_colocation id="set" score="INFINITY">
      <resource_set score="50"><resource_ref id="a"/><resource_ref id="b"/></resource_set>
      </rsc_colocation>
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n1 )
    scores:
      a: n1=0 n2=0
      b: n1=50 n2=0

ordering=listed makes each member depend on the next one:
  config: |
    primitive a Dummy meta target-role=Stopped
    <rsc_colocation id="set" score="INFINITY">
      <resource_set ordering="listed"><resource_ref id="a"/><resource_ref id="b"/></resource_set>
      </rsc_colocation>
  expect:
    summary:
      - Start b ( n1 )
    scores:
      b: n1=0 n2=0
      a: n1=-INFINITY n2=-INFINITY

each resource of a tag can be a dependent:
  config: |
    tag both a b
    colocation both-with-c inf: both c
    location c-on-n2 c 10: n2
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n2 )
      - Start c ( n2 )
    scores:
      c: n1=0 n2=10
      a: n1=-INFINITY n2=0
      b: n1=-INFINITY n2=0

each resource of a template can be a primary:
  config: |
    rsc_template base Dummy
    primitive b @base
    primitive c @base meta target-role=Stopped
    colocation a-with-base inf: a base
  expect:
    summary:
      - Start b ( n1 )
    scores:
      b: n1=0 n2=0
      c: n1=-INFINITY n2=-INFINITY
      a: n1=-INFINITY n2=-INFINITY

a colocation between two tags is ignored:
  config: |
    tag left a
    tag right b
    colocation left-with-right inf: left right
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n2 )
    scores:
      a: n1=0 n2=0
      b: n1=0 n2=0

a set can name a role:
  config: |
    clone c-clone c meta promotable=true
    colocation set inf: ( a b ) c-clone:Promoted
  status:
    n2: master-c=10
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n2 )
      - Promote c:0 ( Stopped -> Promoted n2 )
      - Start c:1 ( n1 )
    scores:
      c:0: n1=0 n2=10
      c:1: n1=0 n2=-INFINITY
      c:0 promotion: n2=10
      c:1 promotion: n1=-1
      a: n1=-INFINITY n2=10
      b: n1=-INFINITY n2=10
