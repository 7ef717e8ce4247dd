the node with the highest score wins:
  config: |
    location a-on-n1 a 10: n1
    location a-on-n2 a 20: n2
  expect:
    summary:
      - Start a ( n2 )
    scores:
      a: n1=10 n2=20

scores for the same node add up:
  config: |
    location a-on-n1 a 15: n1
    location a-on-n2 a 10: n2
    location a-on-n2-again a 10: n2
  expect:
    summary:
      - Start a ( n2 )
    scores:
      a: n1=15 n2=20

any negative score excludes a node:
  config: |
    location a-on-n1 a -1: n1
    location a-on-n2 a -5: n2
  status:
    n1: a
  expect:
    summary:
      - Stop a ( n1 ) due to node availability
    scores:
      a: n1=-1 n2=-5

a ban overrides a mandatory preference:
  config: |
    location a-on-n1 a inf: n1
    location a-on-n1-again a -inf: n1
  status:
    n1: a
  expect:
    summary:
      - Move a ( n1 -> n2 )
    scores:
      a: n1=-INFINITY n2=0

a mandatory preference for an offline node does not prevent a start:
  config: |
    location a-on-n1 a inf: n1
  status:
    n1: offline
  expect:
    summary:
      - Start a ( n2 )
    scores:
      a: n1=INFINITY n2=0

a preference for a standby node is ignored:
  config: |
    location a-on-n1 a 100: n1
  status:
    n1: a, standby=on
  expect:
    summary:
      - Move a ( n1 -> n2 )
    scores:
      a: n1=100 n2=0

nothing runs if all nodes are in standby:
  config: |
    location a-on-n1 a 100: n1
  status:
    n1: a, standby=on
    n2: standby=on
  expect:
    summary:
      - Stop a ( n1 ) due to node availability
    scores:
      a: n1=100 n2=0

a constraint for an unknown node is ignored:
  config: |
    location a-on-n9 a 100: n9
  expect:
    summary:
      - Start a ( n1 )
    scores:
      a: n1=0 n2=0

an opt-in cluster runs a resource only where a constraint allows it:
  config: |
    property symmetric-cluster=false
    primitive b Dummy
    location a-on-n2 a 0: n2
  expect:
    summary:
      - Start a ( n2 )
    scores:
      a: n2=0

a pattern selects the resources that match:
  config: |
    primitive a Dummy
    primitive b Dummy
    location matching /^a/ 10: n2
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n1 )
    scores:
      a: n1=0 n2=10
      b: n1=0 n2=0

an inverted pattern selects the resources that do not match:
  config: |
    primitive a Dummy
    primitive b Dummy
    location others /!a/ 10: n2
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n2 )
    scores:
      a: n1=0 n2=0
      b: n1=0 n2=10

an invalid pattern selects nothing:
  config: |
    primitive a Dummy
    <rsc_location id="invalid" rsc-pattern="(" node="n2" score="10"/>
  expect:
    summary:
      - Start a ( n1 )
    scores:
      a: n1=0 n2=0

a constraint on a set applies to each member:
  config: |
    primitive c Dummy
    location both { a b } 10: n2
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n2 )
      - Start c ( n1 )
    scores:
      a: n1=0 n2=10
      b: n1=0 n2=10
      c: n1=0 n2=0

a constraint on a tag applies to each tagged resource:
  config: |
    primitive c Dummy
    tag both a b
    location both-on-n2 both 10: n2
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n2 )
      - Start c ( n1 )
    scores:
      a: n1=0 n2=10
      b: n1=0 n2=10
      c: n1=0 n2=0

a constraint on a template applies to each resource that uses it:
  config: |
    rsc_template base Dummy
    primitive a @base
    primitive b Dummy
    location base-on-n2 base 10: n2
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n1 )
    scores:
      a: n1=0 n2=10
      b: n1=0 n2=0

a set ends at an unused template:
  config: |
    rsc_template base Dummy
    location on-n2 { a base b } 10: n2
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n1 )
    scores:
      a: n1=0 n2=10
      b: n1=0 n2=0

a rule scores only the nodes that match:
  config: |
    node n3
    location east a rule 10: site eq east
  status:
    n1: site=west
    n2: site=east
    n3: site=east
  expect:
    summary:
      - Start a ( n2 )
    scores:
      a: n1=0 n2=10 n3=10

a rule with or scores a node once:
  config: |
    location east a rule 10: site eq east or rack eq 1
  status:
    n2: site=east, rack=1
  expect:
    summary:
      - Start a ( n2 )
    scores:
      a: n1=0 n2=10

score-attribute skips nodes without a valid score:
  config: |
    node n3
    location fast a rule speed: defined #uname
  status:
    n2: speed=high
    n3: speed=30
  expect:
    summary:
      - Start a ( n3 )
    scores:
      a: n1=0 n2=0 n3=30
  changed_since_2_1_5: [scores]

a rule can compare a node attribute with a resource parameter:
  config: |
    primitive a Dummy params fake=east
    location own-site a rule 10: site eq param{fake}
  status:
    n1: site=west
    n2: site=east
  expect:
    summary:
      - Start a ( n2 )
    scores:
      a: n1=0 n2=10

the Started role means any role:
  config: |
    location started a role=Started 10: n2
  expect:
    summary:
      - Start a ( n2 )
    scores:
      a: n1=0 n2=10

a constraint for the promoted role affects only promotion:
  config: |
    clone a-clone a meta promotable=true
    location promoted a-clone role=Promoted 50: n2
  status:
    n1: master-a=10
    n2: master-a=5
  expect:
    summary:
      - Promote a:1 ( Stopped -> Promoted n2 )
      - Start a:0 ( n1 )
    scores:
      a:0: n1=10 n2=5
      a:1: n1=-INFINITY n2=5
      a:1 promotion: n2=55
      a:0 promotion: n1=10

a rule can name the promoted role:
  config: |
    clone a-clone a meta promotable=true
    location promoted a-clone rule $role=Promoted -inf: #uname eq n1
  status:
    n1: master-a=10
    n2: master-a=5
  expect:
    summary:
      - Promote a:1 ( Stopped -> Promoted n2 )
      - Start a:0 ( n1 )
    scores:
      a:0: n1=10 n2=5
      a:1: n1=-INFINITY n2=5
      a:1 promotion: n2=5
      a:0 promotion: n1=-INFINITY

a constraint on a clone applies to every instance:
  config: |
    clone a-clone a
    location a-on-n1 a-clone -inf: n1
    location a-on-n2 a-clone 10: n2
  expect:
    summary:
      - Start a:0 ( n2 )
    scores:
      a:0: n1=-INFINITY n2=10
      a:1: n1=-INFINITY n2=-INFINITY

a constraint on a bundle applies to its containers and addresses:
  config: |
    bundle web docker image=app replicas=1 network ip-range-start=192.0.2.1 primitive a
    location web-on-n2 web 10: n2
  expect:
    summary:
      - Start web-ip-192.0.2.1 ( n2 )
      - Start web-docker-0 ( n2 )
      - Start web-0 ( n2 )
      - Start a:0 ( web-0 )
    scores:
      web-docker-0: n1=0 n2=20
      web-ip-192.0.2.1: n1=-INFINITY n2=10
      web-0: n1=0 n2=10000
      a:0: web-0=INFINITY

a constraint for the promoted role of a bundle applies to the bundled resource:
  config: |
    bundle web docker image=app replicas=2 promoted-max=1 network control-port=3121 primitive a
    location promoted web rule $role=Promoted 50: #uname eq web-1
  status:
    n1: web-docker-0, web-0
    n2: web-docker-1, web-1
    web-0: remote, a, master-a=10
    web-1: remote, a, master-a=5
  expect:
    summary:
      - Promote a:1 ( Unpromoted -> Promoted web-1 )
    scores:
      web-docker-0: n1=0 n2=0
      web-docker-1: n1=-INFINITY n2=0
      web-0: n1=10000 n2=0
      a:0: web-0=INFINITY
      web-1: n1=0 n2=10000
      a:1: web-1=INFINITY
      a:1 promotion: web-1=55
      a:0 promotion: web-0=10

resource-discovery=never prevents the probe on that node:
  config: |
    property enable-startup-probes=true
    location unprobed a resource-discovery=never -inf: n1
  expect:
    summary:
      - Start a ( n2 )
    graph:
      - a monitor n2
      - a start n2 <- a monitor n2

resource-discovery=exclusive limits a resource to the listed nodes:
  config: |
    property enable-startup-probes=true
    primitive b Dummy
    location only a resource-discovery=exclusive 0: n2
    location a-on-n1 a 100: n1
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n1 )
    scores:
      a: n1=-INFINITY n2=0
      b: n1=0 n2=0
    graph:
      - a monitor n2
      - b monitor n1
      - b monitor n2
      - a start n2 <- a monitor n2
      - b start n1 <- b monitor n1, b monitor n2

exclusive discovery on a group limits every member:
  config: |
    group grp a b
    location only grp resource-discovery=exclusive 0: n2
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n2 )
    scores:
      a: n1=-INFINITY n2=0
      b: n1=-INFINITY n2=0

exclusive discovery on a member limits only its probes:
  config: |
    property enable-startup-probes=true
    group grp a b
    location only b resource-discovery=exclusive 0: n2
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n1 )
    scores:
      a: n1=0 n2=0
      b: n1=0 n2=-INFINITY
    graph:
      - a monitor n1
      - a monitor n2
      - b monitor n2
      - grp start
      - a start n1 <- a monitor n1, a monitor n2, grp start
      - b start n1 <- a start n1, b monitor n2, grp start
      - grp running <- a start n1, b start n1, grp start

an unmanaged resource stays on a banned node and keeps its dependent there:
  config: |
    primitive a Dummy meta is-managed=false
    location a-on-n2 a -inf: n2
    colocation b-with-a inf: b a
  status:
    n2: a
  expect:
    summary:
      - Start b ( n2 )
    scores:
      a: n1=0 n2=-INFINITY
      b: n1=-INFINITY n2=0

stop-all-resources overrides every preference:
  config: |
    property stop-all-resources=true
    location a-on-n1 a inf: n1
  status:
    n1: a
  expect:
    summary:
      - Stop a ( n1 ) due to node availability

nothing starts if fencing is enabled without a fence device:
  config: |
    property stonith-enabled=true
    location a-on-n1 a 10: n1
  expect:
    summary: []

an invalid score-attribute does not allow a node in an opt-in cluster:
  config: |
    property symmetric-cluster=false
    location fast a rule speed: defined #uname
  status:
    n1: speed=high
    n2: speed=0
  expect:
    summary:
      - Start a ( n2 )
    scores:
      a: n2=0
  changed_since_2_1_5: [summary, scores]

a constraint without a role applies to a resource with a target-role:
  config: |
    primitive a Dummy meta target-role=Started
    location a-on-n2 a 10: n2
  expect:
    summary:
      - Start a ( n2 )
    scores:
      a: n1=0 n2=10

an unmanaged resource stays on a standby node:
  config: |
    primitive a Dummy meta is-managed=false
    colocation b-with-a 50: b a
    location b-on-n1 b 60: n1
  status:
    n2: a, standby=on
  expect:
    summary:
      - Start b ( n1 )
    scores:
      a: n1=1 n2=INFINITY
      b: n1=60 n2=50

exclusive discovery on a noncolocated group bans each member elsewhere:
  config: |
    group grp a b meta collocated=false
    location only grp resource-discovery=exclusive 0: n2
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n2 )
    scores:
      a: n1=-INFINITY n2=0
      b: n1=-INFINITY n2=0

exclusive discovery for the promoted role bans a clone everywhere:
  config: |
    clone a-clone a meta promotable=true
    location only a-clone role=Promoted resource-discovery=exclusive 0: n2
  expect:
    summary: []
    scores:
      a:0: n1=-INFINITY n2=-INFINITY
      a:1: n1=-INFINITY n2=-INFINITY

promotion preferences are added from last to first, and INFINITY absorbs the rest:
  config: |
    clone a-clone a meta promotable=true
    location avoid a-clone role=Promoted -500000: n1
    location prefer a-clone role=Promoted 600000: n1
    location prefer-again a-clone role=Promoted 600000: n1
  status:
    n1: master-a=10
    n2: master-a=5
  expect:
    summary:
      - Promote a:0 ( Stopped -> Promoted n1 )
      - Start a:1 ( n2 )
    scores:
      a:0: n1=10 n2=5
      a:1: n1=-INFINITY n2=5
      a:0 promotion: n1=INFINITY
      a:1 promotion: n2=5

exclusive discovery that matches no node bans every member of a group:
  config: |
    group grp a b
    location only grp resource-discovery=exclusive rule 0: defined storage
  expect:
    summary: []
    scores:
      a: n1=-INFINITY n2=-INFINITY
      b: n1=-INFINITY n2=-INFINITY

exclusive discovery on a member does not ban its group elsewhere:
  config: |
    group grp a b
    location only b resource-discovery=exclusive 0: n2
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n1 )
    scores:
      a: n1=0 n2=0
      b: n1=0 n2=-INFINITY
