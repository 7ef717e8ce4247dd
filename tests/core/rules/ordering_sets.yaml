the members of a set start in order and stop in reverse:
  config: |
    order set a b c
  status:
    n1: a failed, c
    n2: b
  expect:
    summary:
      - Recover a ( n1 )
      - Restart b ( n2 ) due to required a start
      - Restart c ( n1 ) due to required b start
    graph:
      - c stop n1
      - b stop n2 <- c stop n1
      - a stop n1 <- b stop n2
      - a start n1 <- a stop n1
      - b start n2 <- a start n1, b stop n2
      - c start n1 <- b start n2, c stop n1

a stopped member blocks the later members:
  config: |
    primitive b Dummy meta target-role=Stopped
    order set a b c
  expect:
    summary:
      - Start a ( n1 )
      - Start c ( n2 ) due to unrunnable b start (blocked)
    graph:
      - a start n1

an asymmetric set does not order stops:
  config: |
    rsc_defaults target-role=Stopped
    order set a b ( c ) symmetrical=false
  status:
    n1: a, b, c
  expect:
    summary:
      - Stop a ( n1 ) due to node availability
      - Stop b ( n1 ) due to node availability
      - Stop c ( n1 ) due to node availability
    graph:
      - a stop n1
      - b stop n1
      - c stop n1

an asymmetric set does not restart its members:
  config: |
    order set a b ( c ) symmetrical=false
  status:
    n1: c
    n2: b
  expect:
    summary:
      - Start a ( n1 )
    graph:
      - a start n1

the members of a nonsequential set start in parallel:
  config: |
    order set ( a b ) ( c d )
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n2 )
      - Start c ( n1 )
      - Start d ( n2 )
    graph:
      - a start n1
      - b start n2
      - c start n1 <- a start n1, b start n2
      - d start n2 <- a start n1, b start n2

sets stop in reverse order:
  config: |
    primitive a Dummy meta target-role=Stopped
    order set a b ( c d )
  status:
    n1: a, b, c, d
  expect:
    summary:
      - Stop a ( n1 ) due to node availability
      - Stop b ( n1 ) due to required a start
      - Stop c ( n1 ) due to unrunnable a start
      - Stop d ( n1 ) due to required a start
    graph:
      - c stop n1
      - d stop n1
      - b stop n1 <- c stop n1, d stop n1
      - a stop n1 <- b stop n1, c stop n1, d stop n1

a serialized set orders every pair:
  config: |
    order set Serialize: a b c
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n2 )
      - Start c ( n1 )
    graph:
      - a start n1
      - b start n2 <- a start n1
      - c start n1 <- a start n1, b start n2

a set's kind overrides the constraint's:
  config: |
    primitive a Dummy meta target-role=Stopped
    <rsc_order id="set" kind="Mandatory">
      <resource_set kind="Optional"><resource_ref id="a"/><resource_ref id="b"/></resource_set>
      </rsc_order>
  expect:
    summary:
      - Start b ( n1 )
    graph:
      - b start n1

explicitly sequential sets are joined at their ends:
  config: |
    <rsc_order id="sets">
      <resource_set id="left" sequential="true"><resource_ref id="a"/><resource_ref id="b"/><resource_ref id="c"/></resource_set>
      <resource_set id="right" sequential="true"><resource_ref id="d"/><resource_ref id="e"/></resource_set>
      </rsc_order>
  status:
    n1: a failed, c, e
    n2: b, d
  expect:
    summary:
      - Recover a ( n1 )
      - Restart b ( n2 ) due to required a start
      - Restart c ( n1 ) due to required b start
      - Restart d ( n2 ) due to required c start
      - Restart e ( n1 ) due to required d start
    graph:
      - e stop n1
      - d stop n2 <- e stop n1
      - c stop n1 <- d stop n2
      - b stop n2 <- c stop n1
      - a stop n1 <- b stop n2
      - a start n1 <- a stop n1
      - b start n2 <- a start n1, b stop n2
      - c start n1 <- b start n2, c stop n1
      - d start n2 <- c start n1, d stop n2
      - e start n1 <- d start n2, e stop n1

one member is enough with require-all=false:
  config: |
    primitive a Dummy meta target-role=Stopped
    order set [ a b ] c
  expect:
    summary:
      - Start b ( n1 )
      - Start c ( n2 )
    graph:
      - b start n1
      - one-or-more:set-0 <- b start n1
      - c start n2 <- one-or-more:set-0

one member is necessary with require-all=false:
  config: |
    primitive a Dummy meta target-role=Stopped
    primitive b Dummy meta target-role=Stopped
    order set [ a b ] c
  expect:
    summary:
      - Start c ( n1 ) due to unrunnable one-or-more:set-0 (blocked)
    graph: []

an optional ordering still needs one member with require-all=false:
  config: |
    primitive a Dummy meta target-role=Stopped
    primitive b Dummy meta target-role=Stopped
    order set Optional: [ a b ] c
  expect:
    summary:
      - Start c ( n1 ) due to unrunnable one-or-more:set-0 (blocked)
    graph: []

an active member satisfies require-all=false:
  config: |
    primitive a Dummy meta target-role=Stopped
    order set [ a b ] c
  status:
    n1: b
  expect:
    summary:
      - Start c ( n2 )
    graph:
      - c start n2

a stop waits for all members despite require-all=false:
  config: |
    rsc_defaults target-role=Stopped
    order set a [ b c ]
  status:
    n1: a, b, c
  expect:
    summary:
      - Stop a ( n1 ) due to node availability
      - Stop b ( n1 ) due to node availability
      - Stop c ( n1 ) due to node availability
    graph:
      - b stop n1
      - c stop n1
      - a stop n1 <- b stop n1, c stop n1

a set can name an action:
  config: |
    primitive a Dummy meta target-role=Stopped
    primitive b Dummy meta target-role=Stopped
    order set a:stop b:stop c:start
  status:
    n1: a, b
  expect:
    summary:
      - Stop a ( n1 ) due to node availability
      - Stop b ( n1 ) due to node availability
      - Start c ( n1 )
    graph:
      - a stop n1
      - b stop n1 <- a stop n1
      - c start n1 <- a stop n1, b stop n1

a tag as first stands for all its resources:
  config: |
    tag both a b
    order both-then-c both c
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n2 )
      - Start c ( n1 )
    graph:
      - a start n1
      - b start n2
      - c start n1 <- a start n1, b start n2

a tag as then stands for all its resources:
  config: |
    tag both b c
    order a-then-both a both
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n2 )
      - Start c ( n1 )
    graph:
      - a start n1
      - b start n2 <- a start n1
      - c start n1 <- a start n1

an ordering with an unused template is ignored:
  config: |
    rsc_template base Dummy
    order base-then-a base a
  expect:
    summary:
      - Start a ( n1 )
    graph:
      - a start n1

an ordering ends before a set with an unused template:
  config: |
    rsc_template base Dummy
    order chain a b ( base ) c d
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n2 )
      - Start c ( n1 )
      - Start d ( n2 )
    graph:
      - a start n1
      - b start n2 <- a start n1
      - c start n1
      - d start n2

an unused template also disables the tags in an ordering's sets:
  config: |
    rsc_template base Dummy
    tag both b c
    order chain ( a ) ( both ) ( base )
  expect:
    summary:
      - Start a ( n1 )
      - Start b ( n2 )
      - Start c ( n1 )
    graph:
      - a start n1
      - b start n2
      - c start n1
