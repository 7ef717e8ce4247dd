a resource recovers in place below its threshold:
  config: |
    primitive a Dummy meta migration-threshold=2 op monitor interval=10s
  status:
    n1: a failed-monitor, fail-count-a#monitor_10000=1
  expect:
    summary:
      - Recover a ( n1 )
    scores:
      a: n1=0 n2=0
    graph:
      - a stop n1
      - a start n1 <- a stop n1
      - a monitor_10000 n1 <- a start n1

a resource moves at its threshold:
  config: |
    primitive a Dummy meta migration-threshold=2 op monitor interval=10s
  status:
    n1: a failed-monitor, fail-count-a#monitor_10000=2
  expect:
    summary:
      - Recover a ( n1 -> n2 )
    scores:
      a: n1=-INFINITY n2=0

one failure reaches a threshold of 1:
  config: |
    primitive a Dummy meta migration-threshold=1
  status:
    n2: a, fail-count-a#monitor_10000=1
  expect:
    summary:
      - Move a ( n2 -> n1 )
    scores:
      a: n1=0 n2=-INFINITY

a node stays banned above the threshold:
  config: |
    primitive a Dummy meta migration-threshold=2
  status:
    n1: fail-count-a#monitor_10000=3
  expect:
    summary:
      - Start a ( n2 )
    scores:
      a: n1=-INFINITY n2=0

the failures of all operations add up:
  config: |
    primitive a Dummy meta migration-threshold=2
  status:
    n1: fail-count-a#monitor_10000=1, fail-count-a#start_0=1
  expect:
    summary:
      - Start a ( n2 )
    scores:
      a: n1=-INFINITY n2=0

the failures of another resource do not count:
  config: |
    primitive a Dummy meta migration-threshold=1
    primitive b Dummy
  status:
    n1: fail-count-b#monitor_10000=5
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n2 )
    scores:
      a: n1=0 n2=0
      b: n1=0 n2=0

the default threshold is INFINITY:
  config: |
    primitive a Dummy
    primitive b Dummy
  status:
    n1: fail-count-a#monitor_10000=INFINITY, fail-count-b#monitor_10000=999999
  expect:
    summary:
      - Start a ( n2 )
      - Start b ( n1 )
    scores:
      a: n1=-INFINITY n2=0
      b: n1=0 n2=0

a threshold of 0 never bans a node:
  config: |
    primitive a Dummy meta migration-threshold=0
  status:
    n1: fail-count-a#monitor_10000=INFINITY
  expect:
    summary:
      - Start a ( n1 )
    scores:
      a: n1=0 n2=0

a resource stops if it has reached its threshold everywhere:
  config: |
    primitive a Dummy meta migration-threshold=1
  status:
    n1: a, fail-count-a#monitor_10000=1
    n2: fail-count-a#monitor_10000=1
  expect:
    summary:
      - Stop a ( n1 ) due to node availability
    scores:
      a: n1=-INFINITY n2=-INFINITY

failures still count at the end of failure-timeout:
  config: |
    primitive a Dummy meta migration-threshold=1 failure-timeout=60
  status:
    n1: fail-count-a#monitor_10000=1, last-failure-a#monitor_10000=now-60
  expect:
    summary:
      - Start a ( n2 )
    scores:
      a: n1=-INFINITY n2=0

failures expire after failure-timeout:
  config: |
    primitive a Dummy meta migration-threshold=1 failure-timeout=60
  status:
    n1: fail-count-a#monitor_10000=1, last-failure-a#monitor_10000=now-61
  expect:
    summary:
      - Start a ( n1 )
    scores:
      a: n1=0 n2=0

a failure-timeout can be one second:
  config: |
    primitive a Dummy meta migration-threshold=1 failure-timeout=1
  status:
    n1: fail-count-a#monitor_10000=1, last-failure-a#monitor_10000=now-2
  expect:
    summary:
      - Start a ( n1 )
    scores:
      a: n1=0 n2=0

a recent failure keeps older ones from expiring:
  config: |
    primitive a Dummy meta migration-threshold=2 failure-timeout=60
  status:
    n1: fail-count-a#monitor_10000=1, last-failure-a#monitor_10000=now-10, fail-count-a#start_0=1, last-failure-a#start_0=now-900
  expect:
    summary:
      - Start a ( n2 )
    scores:
      a: n1=-INFINITY n2=0

a recent failure of another resource does not delay expiry:
  config: |
    primitive a Dummy meta migration-threshold=1 failure-timeout=60
    primitive b Dummy
  status:
    n1: fail-count-a#monitor_10000=1, last-failure-a#monitor_10000=now-900, last-failure-b#monitor_10000=now-10
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n2 )
    scores:
      a: n1=0 n2=0
      b: n1=0 n2=0

failures never expire without failure-timeout:
  config: |
    primitive a Dummy meta migration-threshold=1
  status:
    n1: fail-count-a#monitor_10000=1, last-failure-a#monitor_10000=now-900
  expect:
    summary:
      - Start a ( n2 )
    scores:
      a: n1=-INFINITY n2=0

failures without a time never expire:
  config: |
    primitive a Dummy meta migration-threshold=1 failure-timeout=60
  status:
    n1: fail-count-a#monitor_10000=1
  expect:
    summary:
      - Start a ( n2 )
    scores:
      a: n1=-INFINITY n2=0

an expired failure is cleared:
  config: |
    primitive a Dummy meta migration-threshold=1 failure-timeout=60 op monitor interval=10s
  status:
    n1: a failed-monitor, fail-count-a#monitor_10000=1, last-failure-a#monitor_10000=now-900
  expect:
    summary: []
    graph:
      - a clear_failcount n1
      - a monitor_10000 n1

a failure with on-fail=block never expires:
  config: |
    primitive a Dummy meta migration-threshold=1 failure-timeout=1 op monitor interval=10s on-fail=block
  status:
    n2: a failed-monitor, fail-count-a#monitor_10000=1, last-failure-a#monitor_10000=now-900
  expect:
    summary: []
    scores:
      a: n1=0 n2=INFINITY
    graph: []

on-fail=block does not prevent expiry if that operation succeeded:
  config: |
    primitive a Dummy meta migration-threshold=1 failure-timeout=60 op monitor interval=10s on-fail=block
  status:
    n2: a monitor, fail-count-a#monitor_10000=1, last-failure-a#monitor_10000=now-900
  expect:
    summary: []
    scores:
      a: n1=0 n2=0

a failure with on-fail=ignore does not ban the node:
  config: |
    primitive a Dummy meta migration-threshold=1 op monitor interval=10s on-fail=ignore
  status:
    n1: a failed-monitor, fail-count-a#monitor_10000=1
  expect:
    summary: []
    scores:
      a: n1=0 n2=0

a failure with on-fail=stop bans every node:
  config: |
    primitive a Dummy op monitor interval=10s on-fail=stop
  status:
    n1: a failed-monitor, fail-count-a#monitor_10000=1
  expect:
    summary:
      - Stop a ( n1 ) due to node availability
    scores:
      a: n1=-INFINITY n2=-INFINITY

a member at its threshold moves the whole group:
  config: |
    primitive b Dummy meta migration-threshold=1
    group grp a b
  status:
    n1: a, b, fail-count-b#monitor_10000=1
  expect:
    summary:
      - Move a ( n1 -> n2 )
      - Move b ( n1 -> n2 )
    scores:
      a: n1=-INFINITY n2=0
      b: n1=-INFINITY n2=0

the threshold bans all instances of an anonymous clone:
  config: |
    clone a-clone a meta migration-threshold=1
  status:
    n1: fail-count-a#monitor_10000=1
  expect:
    summary:
      - Start a:0 ( n2 )
    scores:
      a:0: n1=-INFINITY n2=0
      a:1: n1=-INFINITY n2=-INFINITY

the threshold bans only the failed instance of a unique clone:
  config: |
    clone a-clone a meta migration-threshold=1 globally-unique=true
  status:
    n1: fail-count-a:0#monitor_10000=1
  expect:
    summary:
      - Start a:0 ( n2 )
      - Start a:1 ( n1 )
    scores:
      a:0: n1=-INFINITY n2=0
      a:1: n1=0 n2=-INFINITY

the failures of a guest's connection count against its virtual machine:
  config: |
    primitive a Dummy meta migration-threshold=3 remote-node=guest
  status:
    n1: fail-count-a#monitor_10000=1, fail-count-guest#monitor_10000=2
  expect:
    summary:
      - Start a ( n2 )
      - Start guest ( n2 )
    scores:
      a: guest=-INFINITY n1=-INFINITY n2=0
      guest: guest=-INFINITY n1=-INFINITY n2=0

the failures of a bundle's connection do not count against its container:
  config: |
    rsc_defaults migration-threshold=2
    bundle web docker image=app replicas=1 network control-port=3121 primitive a
  status:
    n1: fail-count-web-docker-0#monitor_10000=1, fail-count-web-0#monitor_10000=1
  expect:
    summary:
      - Start web-docker-0 ( n1 )
      - Start web-0 ( n1 )
      - Start a:0 ( web-0 )
    scores:
      web-docker-0: n1=0 n2=0
      web-0: n1=10000 n2=0
      a:0: web-0=INFINITY

a failure with on-fail=block also keeps those on other nodes from expiring:
  config: |
    primitive a Dummy meta migration-threshold=1 failure-timeout=60 op monitor interval=10s on-fail=block
  status:
    n1: a failed-monitor, fail-count-a#monitor_10000=1, last-failure-a#monitor_10000=now-900
    n2: fail-count-a#monitor_10000=1, last-failure-a#monitor_10000=now-900
  expect:
    summary: []
    scores:
      a: n1=INFINITY n2=-INFINITY
