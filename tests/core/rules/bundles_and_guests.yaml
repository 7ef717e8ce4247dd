a mandatory dependent runs only where a container runs:
  config: |
    bundle web docker image=app replicas=1
    location web-on-n2 web 10: n2
    colocation a-with-web inf: a web
  expect:
    summary:
      - Start a ( n2 )
      - Start web-docker-0 ( n2 )
    scores:
      web-docker-0: n1=0 n2=10
      a: n1=-INFINITY n2=0

an optional dependent prefers the nodes with a container:
  config: |
    bundle web docker image=app replicas=1
    location web-on-n2 web 10: n2
    colocation a-with-web 50: a web
  expect:
    summary:
      - Start a ( n2 )
      - Start web-docker-0 ( n2 )
    scores:
      web-docker-0: n1=0 n2=10
      a: n1=0 n2=50

a dependent avoids a blocked container:
  config: |
    bundle web docker image=app replicas=2
    colocation a-with-web inf: a web
  status:
    n1: web-docker-0 failed-stop
    n2: web-docker-1
  expect:
    summary:
      - Start a ( n2 )
    scores:
      web-docker-1: n1=0 n2=0
      web-docker-0: n1=-INFINITY n2=-INFINITY
      a: n1=-INFINITY n2=0

a bundle follows its primary with its container:
  config: |
    bundle web docker image=app replicas=1 network ip-range-start=192.0.2.1 primitive a
    colocation web-with-b 50: web b
    location b-on-n2 b 10: n2
  expect:
    summary:
      - Start b ( n2 )
      - Start web-ip-192.0.2.1 ( n2 )
      - Start web-docker-0 ( n2 )
      - Start web-0 ( n2 )
      - Start a:0 ( web-0 )
    scores:
      b: n1=0 n2=10
      web-docker-0: n1=0 n2=50
      web-ip-192.0.2.1: n1=-INFINITY n2=0
      web-0: n1=0 n2=10000
      a:0: web-0=INFINITY

a clone instance is paired with one container:
  config: |
    bundle web docker image=app replicas=2
    clone a-clone a
    colocation a-with-web inf: a-clone web
  expect:
    summary:
      - Start web-docker-0 ( n1 )
      - Start web-docker-1 ( n2 )
      - Start a:0 ( n1 )
      - Start a:1 ( n2 )
    scores:
      web-docker-0: n1=0 n2=0
      web-docker-1: n1=-INFINITY n2=0
      a:0: n1=0 n2=-INFINITY
      a:1: n1=-INFINITY n2=0

only a mandatory instance stops without a container:
  config: |
    bundle web docker image=app replicas=1 meta target-role=Stopped
    clone a-clone a
    clone b-clone b
    colocation a-with-web inf: a-clone web
    colocation b-with-web 50: b-clone web
  expect:
    summary:
      - Start b:0 ( n1 )
      - Start b:1 ( n2 )

a dependent follows the host of the promoted replica:
  config: |
    bundle web docker image=app replicas=2 promoted-max=1 network control-port=3121 primitive a
    colocation b-with-web inf: b web:Promoted
  status:
    n1: web-docker-0, web-0
    n2: web-docker-1, web-1
    web-0: remote, a
    web-1: remote, a, master-a=10
  expect:
    summary:
      - Start b ( n2 )
      - Promote a:1 ( Unpromoted -> Promoted web-1 )
    scores:
      web-docker-0: n1=0 n2=0
      web-docker-1: n1=-INFINITY n2=0
      web-0: n1=10000 n2=0
      a:0: web-0=INFINITY
      web-1: n1=0 n2=10000
      a:1: web-1=INFINITY
      a:1 promotion: web-1=10
      a:0 promotion: web-0=-1
      b: n1=-INFINITY n2=0

a replica is promoted on the host of its primary:
  config: |
    bundle web docker image=app replicas=2 promoted-max=1 network control-port=3121 primitive a
    colocation web-with-b 50: web:Promoted b
    location b-on-n2 b 10: n2
  status:
    n1: web-docker-0, web-0
    n2: web-docker-1, web-1
    web-0: remote, a, master-a=10
    web-1: remote, a, master-a=5
  expect:
    summary:
      - Start b ( n2 )
      - Promote a:1 ( Unpromoted -> Promoted web-1 )
    scores:
      b: n1=0 n2=10
      web-docker-1: n1=0 n2=0
      web-docker-0: n1=0 n2=-INFINITY
      web-0: n1=10000 n2=0
      a:0: web-0=INFINITY
      web-1: n1=0 n2=10000
      a:1: web-1=INFINITY
      a:1 promotion: web-1=55
      a:0 promotion: web-0=10
  changed_since_2_1_5: [summary, scores]

a dependent's preference decides which replica is promoted:
  config: |
    bundle web docker image=app replicas=2 promoted-max=1 network control-port=3121 primitive a
    colocation b-with-web inf: b web:Promoted
    location b-on-n2 b 50: n2
  status:
    n1: web-docker-0, web-0
    n2: web-docker-1, web-1
    web-0: remote, a, master-a=10
    web-1: remote, a, master-a=5
  expect:
    summary:
      - Start b ( n2 )
      - Promote a:1 ( Unpromoted -> Promoted web-1 )
    scores:
      web-docker-1: n1=0 n2=50
      web-docker-0: n1=0 n2=-INFINITY
      web-0: n1=10000 n2=0
      a:0: web-0=INFINITY
      web-1: n1=0 n2=10000
      a:1: web-1=INFINITY
      a:1 promotion: web-1=55
      a:0 promotion: web-0=10
      b: n1=-INFINITY n2=50
  changed_since_2_1_5: [summary, scores]

a bundle starts its address, container, connection, and resource in order:
  config: |
    property enable-startup-probes=true
    bundle web docker image=app replicas=1 network ip-range-start=192.0.2.1 primitive a
  expect:
    summary:
      - Start web-ip-192.0.2.1 ( n1 )
      - Start web-docker-0 ( n1 )
      - Start web-0 ( n1 )
      - Start a:0 ( web-0 )
    graph:
      - web start
      - web-docker-0 monitor n1
      - web-docker-0 monitor n2
      - web-ip-192.0.2.1 monitor n1
      - web-ip-192.0.2.1 monitor n2
      - web-clone start <- web start, web-docker-0 monitor n1, web-docker-0 monitor n2
      - web-ip-192.0.2.1 start n1 <- web-ip-192.0.2.1 monitor n1, web-ip-192.0.2.1 monitor n2
      - web-docker-0 start n1 <- web start, web-docker-0 monitor n1, web-docker-0 monitor n2, web-ip-192.0.2.1 start
        n1
      - web-ip-192.0.2.1 monitor_60000 n1 <- web-ip-192.0.2.1 start n1
      - web-0 monitor n1 <- web-docker-0 start n1
      - web-0 monitor n2 <- web-docker-0 start n1
      - web-docker-0 monitor_60000 n1 <- web-docker-0 start n1
      - web-0 start n1 <- web-0 monitor n1, web-0 monitor n2, web-docker-0 start n1
      - a:0 start web-0 <- web-0 start n1, web-clone start, web-docker-0 start n1
      - web-0 monitor_30000 n1 <- web-0 start n1
      - web-clone running <- a:0 start web-0, web-clone start
      - web running <- web-clone running, web-docker-0 start n1

a bundle stops in reverse order:
  config: |
    bundle web docker image=app replicas=1 network ip-range-start=192.0.2.1 meta target-role=Stopped primitive a
  status:
    n1: web-ip-192.0.2.1, web-docker-0, web-0
    web-0: remote, a
  expect:
    summary:
      - Stop web-ip-192.0.2.1 ( n1 ) due to node availability
      - Stop web-docker-0 ( n1 ) due to node availability
      - Stop web-0 ( n1 ) due to node availability
      - Stop a:0 ( web-0 ) due to node availability
    graph:
      - web stop
      - web-clone stop <- web stop
      - a stop web-0 <- web stop, web-clone stop
      - web-0 stop n1 <- a stop web-0
      - web-clone stopped <- a stop web-0, web-clone stop
      - web-docker-0 stop n1 <- web stop, web-0 stop n1
      - web stopped <- web-clone stopped, web-docker-0 stop n1
      - web-ip-192.0.2.1 stop n1 <- web-docker-0 stop n1

a failed container restarts what runs in it:
  config: |
    bundle web docker image=app replicas=1 network control-port=3121 primitive a
  status:
    n1: web-docker-0 failed, web-0
    web-0: remote, a
  expect:
    summary:
      - 'Fence (reboot) web-0 (resource: web-docker-0) ''guest is unclean'''
      - Recover web-docker-0 ( n1 )
      - Restart web-0 ( n1 ) due to required web-docker-0 start
      - Recover a:0 ( web-0 )
    graph:
      - web start
      - web stop
      - web-0 stop n1
      - web-docker-0 stop n1 <- web stop, web-0 stop n1
      - stonith-web-0-reboot web-0 <- web-docker-0 stop n1
      - web-docker-0 start n1 <- web start, web-docker-0 stop n1
      - web-0 start n1 <- web-0 stop n1, web-docker-0 start n1
      - web-clone stop <- stonith-web-0-reboot web-0, web stop
      - web-docker-0 monitor_60000 n1 <- web-docker-0 start n1
      - a stop <- web stop, web-clone stop
      - web-0 monitor_30000 n1 <- web-0 start n1
      - web-clone stopped <- a stop, web-clone stop
      - web stopped <- web-clone stopped, web-docker-0 stop n1
      - web-clone start <- web start, web-clone stopped
      - a start web-0 <- a stop, web-0 start n1, web-clone start, web-docker-0 start n1
      - web-clone running <- a start web-0, web-clone start
      - web running <- web-clone running, web-docker-0 start n1

a bundle demotes before it promotes:
  config: |
    bundle web docker image=app replicas=2 promoted-max=1 network control-port=3121 primitive a
    order web-then-b web:promote b:start
  status:
    n1: web-docker-0, web-0
    n2: web-docker-1, web-1
    web-0: remote, a promote
    web-1: remote, a, master-a=10
  expect:
    summary:
      - Start b ( n1 )
      - Demote a:0 ( Promoted -> Unpromoted web-0 )
      - Promote a:1 ( Unpromoted -> Promoted web-1 )
    graph:
      - web demote
      - web-0 monitor_30000 n1
      - web-1 monitor_30000 n2
      - web-docker-0 monitor_60000 n1
      - web-docker-1 monitor_60000 n2
      - web-master demote <- web demote
      - a demote web-0 <- web-master demote
      - web-master demoted <- a demote web-0, web-master demote
      - web demoted <- web demote, web-master demoted
      - web promote <- web demoted
      - web-master promote <- web promote, web-master demoted
      - a promote web-1 <- web-master promote
      - web-master promoted <- a promote web-1
      - web promoted <- web-master promoted
      - b start n1 <- web promoted

a blocked bundle starts no container:
  config: |
    bundle web docker image=app replicas=1
    primitive a Dummy meta target-role=Stopped
    order a-then-web a web
  expect:
    summary:
      - Start web-docker-0 ( n1 ) due to unrunnable a start (blocked)
    graph: []

an interleaved instance starts after the bundled resource on its node:
  config: |
    bundle web docker image=app replicas=1 network control-port=3121 primitive a
    clone b-clone b meta interleave=true clone-max=1
    order web-then-b web b-clone
  status:
    n2: offline
  expect:
    summary:
      - Start web-docker-0 ( n1 )
      - Start web-0 ( n1 )
      - Start a:0 ( web-0 )
      - Start b:0 ( n1 )
    graph:
      - web start
      - web-clone start <- web start
      - web-docker-0 start n1 <- web start
      - web-0 start n1 <- web-docker-0 start n1
      - web-docker-0 monitor_60000 n1 <- web-docker-0 start n1
      - a:0 start web-0 <- web-0 start n1, web-clone start, web-docker-0 start n1
      - web-0 monitor_30000 n1 <- web-0 start n1
      - web-clone running <- a:0 start web-0, web-clone start
      - web running <- web-clone running, web-docker-0 start n1
      - b-clone start <- web running
      - b:0 start n1 <- a:0 start web-0, b-clone start
      - b-clone running <- b-clone start, b:0 start n1
  changed_since_2_1_5: [graph]

an interleaved container starts after the instance on its node:
  config: |
    bundle web docker image=app replicas=1 network control-port=3121 meta interleave=true primitive a
    clone b-clone b meta clone-max=1
    order b-then-web b-clone web
  status:
    n2: offline
  expect:
    summary:
      - Start web-docker-0 ( n1 )
      - Start web-0 ( n1 )
      - Start a:0 ( web-0 )
      - Start b:0 ( n1 )
    graph:
      - b-clone start
      - b:0 start n1 <- b-clone start
      - b-clone running <- b-clone start, b:0 start n1
      - web start <- b-clone running
      - web-clone start <- web start
      - web-docker-0 start n1 <- b:0 start n1, web start
      - web-0 start n1 <- web-docker-0 start n1
      - web-docker-0 monitor_60000 n1 <- web-docker-0 start n1
      - a:0 start web-0 <- web-0 start n1, web-clone start, web-docker-0 start n1
      - web-0 monitor_30000 n1 <- web-0 start n1
      - web-clone running <- a:0 start web-0, web-clone start
      - web running <- web-clone running, web-docker-0 start n1

a connection does not move its healthy container:
  config: |
    bundle web docker image=app replicas=1 network control-port=3121 primitive a
    rsc_defaults resource-stickiness=10
  status:
    n1: web-docker-0
    n2: web-0
    web-0: remote, a
  expect:
    summary:
      - Move web-0 ( n2 -> n1 )
    scores:
      web-docker-0: n1=10 n2=0
      web-0: n1=10000 n2=10
      a:0: web-0=INFINITY

a resource starts after its guest node:
  config: |
    property enable-startup-probes=true
    primitive a Dummy meta remote-node=guest
    location b-on-guest b 10: guest
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( guest )
      - Start guest ( n1 )
    scores:
      a: guest=-INFINITY n1=0 n2=0
      guest: guest=-INFINITY n1=0 n2=-INFINITY
      b: guest=10 n1=0 n2=0
    graph:
      - a monitor n1
      - a monitor n2
      - b monitor n1
      - b monitor n2
      - guest monitor n1
      - guest monitor n2
      - a start n1 <- a monitor n1, a monitor n2
      - guest start n1 <- a start n1, guest monitor n1, guest monitor n2
      - b start guest <- a monitor n1, a monitor n2, a start n1, b monitor n1, b monitor n2, guest start n1
      - guest monitor_30000 n1 <- guest start n1

a resource stops before its guest node:
  config: |
    property enable-startup-probes=true
    primitive a Dummy meta remote-node=guest target-role=Stopped
    location b-on-guest b 10: guest
  status:
    n1: a, guest
    guest: remote, b
  expect:
    summary:
      - Stop a ( n1 ) due to node availability
      - Move b ( guest -> n1 )
      - Stop guest ( n1 ) due to node availability
    graph:
      - a monitor n2
      - b monitor n1
      - b monitor n2
      - b stop guest
      - guest monitor n2
      - b start n1 <- b monitor n1, b monitor n2, b stop guest
      - guest stop n1 <- a monitor n2, b monitor n1, b monitor n2, b stop guest
      - a stop n1 <- guest stop n1

a virtual machine does not wait for a resource inside it:
  config: |
    primitive a Dummy meta remote-node=guest
    location b-on-guest b 10: guest
    order b-then-a Optional: b a
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( guest )
      - Start guest ( n1 )
    graph:
      - a start n1
      - guest start n1 <- a start n1
      - b start guest <- a start n1, guest start n1
      - guest monitor_30000 n1 <- guest start n1

a dependent draws its primary onto a guest node:
  config: |
    primitive a Dummy meta remote-node=guest
    location b-on-guest b 10: guest
    colocation b-with-c inf: b c
  status:
    n1: a, guest
    guest: remote
  expect:
    summary:
      - Start b ( guest )
      - Start c ( guest )
    scores:
      a: guest=-INFINITY n1=0 n2=0
      guest: guest=-INFINITY n1=0 n2=-INFINITY
      c: guest=10 n1=0 n2=0
      b: guest=10 n1=-INFINITY n2=-INFINITY

a resource starts after the connection to its remote node:
  config: |
    primitive far ocf:pacemaker:remote
    location a-on-far a 10: far
  expect:
    summary:
      - Start a ( far )
      - Start far ( n1 )
    graph:
      - far start n1
      - a start far <- far start n1

a resource leaves a remote node whose connection stops:
  config: |
    primitive far ocf:pacemaker:remote meta target-role=Stopped
    location a-on-far a 10: far
  status:
    n1: far
    far: remote, a
  expect:
    summary:
      - Move a ( far -> n1 )
      - Stop far ( n1 ) due to node availability
    graph:
      - a stop far
      - a start n1 <- a stop far
      - far stop n1 <- a stop far

instances start elsewhere while a remote node cannot be probed:
  config: |
    property enable-startup-probes=true
    primitive far ocf:pacemaker:remote
    primitive b Dummy meta target-role=Stopped
    order b-then-far b far
    clone a-clone a
  status:
    n1: a
  expect:
    summary:
      - Start far ( n1 ) due to unrunnable b start (blocked)
      - Start a:1 ( far ) due to unrunnable far start (blocked)
      - Start a:2 ( n2 )
    graph:
      - a:2 monitor n2
      - b monitor n1
      - b monitor n2
      - far monitor n1
      - far monitor n2
      - a-clone start <- a:2 monitor n2
      - a:2 start n2 <- a-clone start
      - a-clone running <- a-clone start, a:2 start n2

a resource restarts with the resource that contains it:
  config: |
    primitive b Dummy meta container=a
  status:
    n1: a failed, b
  expect:
    summary:
      - Recover a ( n1 )
      - Restart b ( n1 ) due to required a start
    graph:
      - b stop n1
      - a stop n1 <- b stop n1
      - a start n1 <- a stop n1
      - b start n1 <- a start n1, b stop n1

a running bundle's connection is probed without waiting for a start:
  config: |
    property enable-startup-probes=true
    bundle web docker image=app replicas=1 network control-port=3121 primitive a
  status:
    n1: web-docker-0
  expect:
    summary:
      - Start web-0 ( n1 )
      - Start a:0 ( web-0 )
    graph:
      - web start
      - web-0 monitor n1
      - web-0 monitor n2
      - web-docker-0 monitor n2
      - web-docker-0 monitor_60000 n1
      - web-0 start n1 <- web-0 monitor n1, web-0 monitor n2
      - a:0 monitor web-0 <- web-0 start n1
      - web-0 monitor_30000 n1 <- web-0 start n1
      - web-clone start <- a:0 monitor web-0, web start
      - a:0 start web-0 <- web-0 start n1, web-clone start
      - web-clone running <- a:0 start web-0, web-clone start
      - web running <- web-clone running

a stopping bundle's connection is still probed:
  config: |
    property enable-startup-probes=true
    bundle web docker image=app replicas=1 network control-port=3121 meta target-role=Stopped primitive a
  status:
    n1: web-docker-0
  expect:
    summary:
      - Stop web-docker-0 ( n1 ) due to node availability
    graph:
      - web stop
      - web-0 monitor n1
      - web-0 monitor n2
      - web-docker-0 monitor n2
      - web-docker-0 stop n1 <- web stop
      - web stopped <- web-docker-0 monitor n2, web-docker-0 stop n1

the connection of a blocked bundle is not probed:
  config: |
    property enable-startup-probes=true
    bundle web docker image=app replicas=1 network control-port=3121 primitive a
    primitive b Dummy meta target-role=Stopped
    order b-then-web b web
  expect:
    summary:
      - Start web-docker-0 ( n1 ) due to unrunnable b start (blocked)
      - Start web-0 ( n1 ) due to unrunnable web-docker-0 start (blocked)
      - Start a:0 ( web-0 ) due to unrunnable web-docker-0 start (blocked)
    graph:
      - b monitor n1
      - b monitor n2
      - web-docker-0 monitor n1
      - web-docker-0 monitor n2

a replica is promoted according to its new host:
  config: |
    node n3
    bundle web docker image=app replicas=2 promoted-max=1 network control-port=3121 primitive a
    location web-on-n2 web -inf: n2
    colocation web-with-b 50: web:Promoted b
    location b-on-n3 b 10: n3
  status:
    n1: web-docker-0, web-0
    n2: web-docker-1, web-1
    web-0: remote, a, master-a=10
    web-1: remote, a, master-a=5
  expect:
    summary:
      - Start b ( n3 )
      - Move web-docker-1 ( n2 -> n3 )
      - Move web-1 ( n2 -> n3 )
      - Restart a:1 ( Unpromoted -> Promoted web-1 ) due to required web-docker-1 start
    scores:
      b: n1=0 n2=-50 n3=10
      web-docker-0: n1=0 n2=-INFINITY n3=0
      web-docker-1: n1=-INFINITY n2=-INFINITY n3=0
      web-0: n1=10000 n2=0 n3=0
      a:0: web-0=INFINITY
      web-1: n1=0 n2=0 n3=10000
      a:1: web-1=INFINITY
      a:1 promotion: web-1=55
      a:0 promotion: web-0=10
  changed_since_2_1_5: [summary, scores]

a bundled resource can read the promotion score of its host:
  config: |
    primitive a Dummy meta container-attribute-target=host
    bundle web docker image=app replicas=2 promoted-max=1 network control-port=3121 primitive a
  status:
    n1: web-docker-0, web-0
    n2: web-docker-1, web-1, master-a=10
    web-0: remote, a
    web-1: remote, a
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
      a:1 promotion: web-1=10
      a:0 promotion: web-0=-1

a fenced host takes its guest node down:
  config: |
    property stonith-enabled=true
    primitive fencer stonith:fence_dummy
    primitive a Dummy meta remote-node=guest
    location b-on-guest b 10: guest
  status:
    n1: fencer
    n2: lost, a, guest
    guest: remote, b
  expect:
    summary:
      - 'Fence (reboot) guest (resource: a) ''guest is unclean'''
      - Fence (reboot) n2 'peer is no longer part of the cluster'
      - Recover a ( n2 -> n1 )
      - Recover b ( guest )
      - Move guest ( n2 -> n1 )
    graph:
      - guest stop
      - stonith-n2-reboot n2
      - a stop <- guest stop, stonith-n2-reboot n2
      - stonith-guest-reboot guest <- a stop
      - a start n1 <- a stop, stonith-guest-reboot guest, stonith-n2-reboot n2
      - b stop <- stonith-guest-reboot guest
      - guest start n1 <- a start n1, guest stop, stonith-guest-reboot guest
      - b start guest <- a start n1, b stop, guest start n1, stonith-guest-reboot guest, stonith-n2-reboot n2
      - guest monitor_30000 n1 <- guest start n1

a threshold of 0 keeps a failed resource in its container:
  config: |
    primitive a Dummy meta migration-threshold=0
    bundle web docker image=app replicas=1 network control-port=3121 primitive a
  status:
    n1: web-docker-0, web-0
    web-0: remote, a, fail-count-a#monitor_10000=1
  expect:
    summary: []
    scores:
      web-docker-0: n1=0 n2=0
      web-0: n1=10000 n2=0
      a:0: web-0=INFINITY

a bundled resource stops at its threshold:
  config: |
    primitive a Dummy meta migration-threshold=1
    bundle web docker image=app replicas=1 network control-port=3121 primitive a
  status:
    n1: web-docker-0, web-0
    web-0: remote, a, fail-count-a#monitor_10000=1
  expect:
    summary:
      - Stop a:0 ( web-0 ) due to node availability
    scores:
      web-docker-0: n1=0 n2=0
      web-0: n1=10000 n2=0
      a:0: web-0=-INFINITY

an optional dependent prefers the host of the promoted replica:
  config: |
    bundle web docker image=app replicas=2 promoted-max=1 network control-port=3121 primitive a
    colocation b-with-web 50: b web:Promoted
  status:
    n1: web-docker-0, web-0
    n2: web-docker-1, web-1
    web-0: remote, a
    web-1: remote, a, master-a=10
  expect:
    summary:
      - Start b ( n2 )
      - Promote a:1 ( Unpromoted -> Promoted web-1 )
    scores:
      web-docker-0: n1=0 n2=0
      web-docker-1: n1=-INFINITY n2=0
      web-0: n1=10000 n2=0
      a:0: web-0=INFINITY
      web-1: n1=0 n2=10000
      a:1: web-1=INFINITY
      a:1 promotion: web-1=10
      a:0 promotion: web-0=-1
      b: n1=0 n2=50
  changed_since_2_1_5: [summary, scores]

a promotable bundle follows its primary with its containers only:
  config: |
    bundle web docker image=app replicas=2 promoted-max=1 network control-port=3121 primitive a
    colocation web-with-b 50: web b
    location b-on-n2 b 10: n2
  expect:
    summary:
      - Start b ( n2 )
      - Start web-docker-0 ( n2 )
      - Start web-0 ( n2 )
      - Start a:0 ( web-0 )
      - Start web-docker-1 ( n1 )
      - Start web-1 ( n1 )
      - Start a:1 ( web-1 )
    scores:
      b: n1=0 n2=10
      web-docker-0: n1=0 n2=50
      web-docker-1: n1=0 n2=-INFINITY
      web-0: n1=0 n2=10000
      a:0: web-0=INFINITY
      web-1: n1=10000 n2=0
      a:1: web-1=INFINITY
      a:0 promotion: web-0=-1
      a:1 promotion: web-1=-1
  changed_since_2_1_5: [summary, scores]

a failed virtual machine restarts with the clone instance inside it:
  config: |
    property enable-startup-probes=true
    primitive a Dummy meta remote-node=guest
    clone b-clone b meta promotable=true
  status:
    n1: a failed, guest, b
    n2: b
    guest: remote, b promote, master-b=10
  expect:
    summary:
      - 'Fence (reboot) guest (resource: a) ''guest is unclean'''
      - Recover a ( n1 )
      - Recover b:2 ( Promoted guest )
      - Restart guest ( n1 ) due to required a start
    graph:
      - a monitor n2
      - b-clone demote
      - guest monitor n2
      - guest stop n1 <- a monitor n2
      - a stop n1 <- guest stop n1
      - stonith-guest-reboot guest <- a stop n1
      - a start n1 <- a monitor n2, a stop n1, stonith-guest-reboot guest
      - b demote <- b-clone demote, stonith-guest-reboot guest
      - b-clone demoted <- b demote, b-clone demote
      - guest start n1 <- a start n1, guest monitor n2, guest stop n1, stonith-guest-reboot guest
      - b-clone stop <- b-clone demoted, stonith-guest-reboot guest
      - guest monitor_30000 n1 <- guest start n1
      - b stop <- b demote, b-clone stop, stonith-guest-reboot guest
      - b-clone stopped <- b stop, b-clone stop
      - b-clone start <- b-clone demoted, b-clone stopped
      - b start guest <- a start n1, b stop, b-clone start, guest start n1
      - b-clone running <- b start guest, b-clone start
      - b-clone promote <- b-clone demoted, b-clone running, b-clone stopped
      - b promote guest <- a start n1, b demote, b start guest, b-clone promote, guest start n1
      - b-clone promoted <- b promote guest

a resource does not start on a guest node that has to stop:
  config: |
    primitive a Dummy meta remote-node=guest op monitor interval=10s on-fail=stop
    location b-on-guest b 10: guest
  status:
    n1: a failed-monitor, guest
    guest: remote, b
  expect:
    summary:
      - 'Fence (off) guest (resource: a) ''guest is unclean'''
      - Stop a ( n1 ) due to node availability
      - Recover b ( guest -> n1 )
      - Stop guest ( n1 ) due to node availability
    graph:
      - guest stop n1
      - a stop n1 <- guest stop n1
      - stonith-guest-off guest <- a stop n1
      - b stop <- stonith-guest-off guest
      - b start n1 <- b stop

an unmanaged connection that is stopped keeps its node offline:
  config: |
    primitive far ocf:pacemaker:remote meta is-managed=false
    location a-on-far a 10: far
  expect:
    summary:
      - Start a ( n1 )
    graph:
      - a start n1

a resource leaves a remote node whose connection is banned everywhere:
  config: |
    primitive far ocf:pacemaker:remote
    location far-on-n1 far -inf: n1
    location far-on-n2 far -inf: n2
    location a-on-far a 10: far
  status:
    n1: far
    far: remote, a
  expect:
    summary:
      - Move a ( far -> n1 )
      - Stop far ( n1 ) due to node availability
    graph:
      - a stop far
      - a start n1 <- a stop far
      - far stop n1 <- a stop far
