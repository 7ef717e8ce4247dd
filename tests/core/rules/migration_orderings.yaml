a live migration replaces the stop and start:
  config: |
    primitive a Dummy meta allow-migrate=true
    location a-on-n2 a 10: n2
  status:
    n1: a
  expect:
    summary:
      - Migrate a ( n1 -> n2 )
    graph:
      - a migrate_to n1
      - a migrate_from n2 <- a migrate_to n1
      - a stop n1 <- a migrate_from n2
      - a start <- a migrate_from n2, a stop n1

ordered resources migrate in order:
  config: |
    rsc_defaults allow-migrate=true
    order a-then-b a b
  status:
    n1: a, b, standby=on
  expect:
    summary:
      - Migrate a ( n1 -> n2 )
      - Migrate b ( n1 -> n2 )
    graph:
      - a migrate_to n1
      - a migrate_from n2 <- a migrate_to n1
      - b migrate_to n1 <- a migrate_from n2
      - b migrate_from n2 <- b migrate_to n1
      - b stop n1 <- b migrate_from n2
      - a stop n1 <- a migrate_from n2, b stop n1
      - a start <- a migrate_from n2, a stop n1
      - b start <- a start, b migrate_from n2, b stop n1

then cannot migrate if first must stop:
  config: |
    primitive b Dummy meta allow-migrate=true
    order a-then-b a b
  status:
    n1: a, b, standby=on
  expect:
    summary:
      - Move a ( n1 -> n2 )
      - Move b ( n1 -> n2 ) due to unmigrateable a stop
    graph:
      - b stop n1
      - a stop n1 <- b stop n1
      - a start n2 <- a stop n1
      - b start n2 <- a start n2, b stop n1
  changed_since_2_1_5: [summary]

then moves after first has migrated:
  config: |
    primitive a Dummy meta allow-migrate=true
    order a-then-b a b
  status:
    n1: a, b, standby=on
  expect:
    summary:
      - Migrate a ( n1 -> n2 )
      - Move b ( n1 -> n2 )
    graph:
      - b stop n1
      - a migrate_to n1 <- b stop n1
      - a migrate_from n2 <- a migrate_to n1
      - a stop n1 <- a migrate_from n2, b stop n1
      - a start <- a migrate_from n2, a stop n1
      - b start n2 <- a start, b stop n1

a migration of first does not restart then:
  config: |
    primitive a Dummy meta allow-migrate=true
    order a-then-b a b
    location a-on-n2 a 10: n2
  status:
    n1: a, b
  expect:
    summary:
      - Migrate a ( n1 -> n2 )
    graph:
      - a migrate_to n1
      - a migrate_from n2 <- a migrate_to n1
      - a stop n1 <- a migrate_from n2
      - a start <- a migrate_from n2, a stop n1

a resource stops instead of migrating if its start is blocked:
  config: |
    primitive a Dummy meta target-role=Stopped
    primitive b Dummy meta allow-migrate=true
    order a-then-b a b
    location b-on-n2 b 10: n2
  status:
    n1: b
  expect:
    summary:
      - Stop b ( n1 ) due to unrunnable a start
    graph:
      - b stop n1

an optional ordering lets then migrate:
  config: |
    primitive b Dummy meta allow-migrate=true
    order a-then-b Optional: a b
  status:
    n1: a, b, standby=on
  expect:
    summary:
      - Move a ( n1 -> n2 )
      - Migrate b ( n1 -> n2 )
    graph:
      - a stop n1
      - a start n2 <- a stop n1
      - b migrate_to n1 <- a start n2
      - b migrate_from n2 <- b migrate_to n1
      - b stop n1 <- b migrate_from n2
      - b start <- a start n2, b migrate_from n2, b stop n1

a member cannot migrate if the previous member must stop:
  config: |
    primitive b Dummy meta allow-migrate=true
    group grp a b
  status:
    n1: a, b, standby=on
  expect:
    summary:
      - Move a ( n1 -> n2 )
      - Move b ( n1 -> n2 ) due to unmigrateable a stop
    graph:
      - grp stop
      - b stop n1 <- grp stop
      - a stop n1 <- b stop n1, grp stop
      - grp stopped <- a stop n1, b stop n1, grp stop
      - grp start <- grp stopped
      - a start n2 <- a stop n1, grp start
      - b start n2 <- a start n2, b stop n1, grp start
      - grp running <- a start n2, b start n2, grp start
  changed_since_2_1_5: [summary]

a migration waits for capacity on its target:
  config: |
    property placement-strategy=utilization
    node n1 utilization cpu=1
    node n2 utilization cpu=1
    rsc_defaults allow-migrate=true
    primitive a Dummy utilization cpu=1
    primitive b Dummy utilization cpu=1 meta target-role=Stopped
    location a-on-n2 a 10: n2
  status:
    n1: a
    n2: b
  expect:
    summary:
      - Migrate a ( n1 -> n2 )
      - Stop b ( n2 ) due to node availability
    graph:
      - b stop n2
      - load stopped_n2 <- b stop n2
      - a migrate_to n1 <- load stopped_n2
      - a migrate_from n2 <- a migrate_to n1
      - a stop n1 <- a migrate_from n2
      - a start <- a migrate_from n2, a stop n1, load stopped_n2
      - load stopped_n1 <- a stop n1

two migrations that trade places do not wait for each other:
  config: |
    property placement-strategy=utilization
    node n1 utilization cpu=1
    node n2 utilization cpu=1
    rsc_defaults allow-migrate=true
    primitive a Dummy utilization cpu=1
    primitive b Dummy utilization cpu=1
    location a-on-n2 a 10: n2
  status:
    n1: a
    n2: b
  expect:
    summary:
      - Migrate a ( n1 -> n2 )
      - Migrate b ( n2 -> n1 )
    graph:
      - b migrate_to n2
      - b migrate_from n1 <- b migrate_to n2
      - b stop n2 <- b migrate_from n1
      - load stopped_n2 <- b stop n2
      - a migrate_to n1 <- load stopped_n2
      - a migrate_from n2 <- a migrate_to n1
      - a stop n1 <- a migrate_from n2
      - a start <- a migrate_from n2, a stop n1, load stopped_n2
      - load stopped_n1 <- a stop n1
      - b start <- b migrate_from n1, b stop n2, load stopped_n1

the cleanup after a migration does not restart the resource:
  config: |
    primitive a Dummy meta allow-migrate=true
  status:
    n1: a migrate_to:n2
    n2: a migrate_from:n1
  expect:
    summary: []
    graph:
      - a stop n1

an unfinished migration continues:
  config: |
    primitive a Dummy meta allow-migrate=true
    location a-on-n2 a 10: n2
  status:
    n1: a migrate_to:n2
  expect:
    summary:
      - Migrate a ( n1 -> n2 )
    graph:
      - a migrate_to n1
      - a migrate_from n2 <- a migrate_to n1
      - a stop n1 <- a migrate_from n2
      - a start <- a migrate_from n2, a stop n1

a migration does not wait for capacity on its source:
  config: |
    property placement-strategy=utilization
    node n1 utilization cpu=1
    node n2 utilization cpu=1
    node n3
    primitive a Dummy utilization cpu=1 meta allow-migrate=true
    location a-on-n2 a 10: n2
  status:
    n1: a
  expect:
    summary:
      - Migrate a ( n1 -> n2 )
    graph:
      - load stopped_n2
      - load stopped_n3
      - a migrate_to n1 <- load stopped_n2
      - a migrate_from n2 <- a migrate_to n1
      - a stop n1 <- a migrate_from n2
      - a start <- a migrate_from n2, a stop n1, load stopped_n2
      - load stopped_n1 <- a stop n1

a resource that is staying does not migrate with its predecessor:
  config: |
    rsc_defaults allow-migrate=true
    order a-then-b a b
    location a-on-n2 a 10: n2
  status:
    n1: a, b
  expect:
    summary:
      - Migrate a ( n1 -> n2 )
    graph:
      - a migrate_to n1
      - a migrate_from n2 <- a migrate_to n1
      - a stop n1 <- a migrate_from n2
      - a start <- a migrate_from n2, a stop n1

a resource migrates away before the clone instance before it stops:
  config: |
    primitive b Dummy meta allow-migrate=true
    clone a-clone a
    order a-then-b a-clone b
  status:
    n1: a, b, standby=on
    n2: a
  expect:
    summary:
      - Migrate b ( n1 -> n2 )
      - Stop a:0 ( n1 ) due to node availability
    graph:
      - b migrate_to n1
      - b migrate_from n2 <- b migrate_to n1
      - b stop n1 <- b migrate_from n2
      - a-clone stop <- b stop n1
      - b start <- b migrate_from n2, b stop n1
      - a stop n1 <- a-clone stop
      - a-clone stopped <- a stop n1, a-clone stop

all members of a group can migrate:
  config: |
    group grp a b meta allow-migrate=true
  status:
    n1: a, b, standby=on
  expect:
    summary:
      - Migrate a ( n1 -> n2 )
      - Migrate b ( n1 -> n2 )
    graph:
      - a migrate_to n1
      - grp stop
      - a migrate_from n2 <- a migrate_to n1
      - b migrate_to n1 <- a migrate_from n2
      - b migrate_from n2 <- b migrate_to n1
      - b stop n1 <- b migrate_from n2, grp stop
      - a stop n1 <- a migrate_from n2, b stop n1, grp stop
      - grp stopped <- a stop n1, b stop n1, grp stop
      - grp start <- grp stopped
      - a start <- a migrate_from n2, a stop n1, grp start
      - b start <- a start, b migrate_from n2, b stop n1, grp start
      - grp running <- a start, b start, grp start

a migration does not wait for a stop on a third node:
  config: |
    property placement-strategy=utilization
    node n1 utilization cpu=1
    node n2 utilization cpu=1
    node n3 utilization cpu=1
    primitive a Dummy utilization cpu=1 meta allow-migrate=true
    primitive b Dummy utilization cpu=1 meta target-role=Stopped
    location a-on-n2 a 10: n2
  status:
    n1: a
    n3: b
  expect:
    summary:
      - Migrate a ( n1 -> n2 )
      - Stop b ( n3 ) due to node availability
    graph:
      - b stop n3
      - load stopped_n2
      - a migrate_to n1 <- load stopped_n2
      - load stopped_n3 <- b stop n3
      - a migrate_from n2 <- a migrate_to n1
      - a stop n1 <- a migrate_from n2
      - a start <- a migrate_from n2, a stop n1, load stopped_n2
      - load stopped_n1 <- a stop n1

a resource does not migrate if an asymmetric ordering blocks its start:
  config: |
    primitive a Dummy meta target-role=Stopped
    primitive b Dummy meta allow-migrate=true
    order a-then-b a b symmetrical=false
    location b-on-n2 b 10: n2
  status:
    n1: b
  expect:
    summary:
      - Stop b ( n1 ) due to unrunnable a start
    graph:
      - b stop n1
