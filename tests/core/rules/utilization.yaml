a transient capacity makes room for a resource:
  config: |
    primitive a Dummy utilization cpu=2
    property placement-strategy=utilization
  status:
    n2: capacity cpu=2
  expect:
    summary:
      - Start a ( n2 )
  changed_since_2_1_5: [summary]

a permanent capacity takes precedence over a transient one:
  config: |
    node n1 utilization cpu=1
    node n2 utilization cpu=2
    primitive a Dummy utilization cpu=2
    property placement-strategy=utilization
  status:
    n1: capacity cpu=4
  expect:
    summary:
      - Start a ( n2 )
