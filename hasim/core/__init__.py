"""The cluster model: nodes, quorum, resources, constraints, fail counts, and the scheduler.

This package is pure Python and has no notion of machines, daemons, or commands. The simulated daemons, the
command-line tools, and the plots all use it. Read the modules in this order:

1. `node`: a cluster node and its state.
2. `quorum`: whether a partition has enough votes to run resources.
3. `resource` and `roles`: primitives, groups, clones, and bundles, and the roles that they can have.
4. `scores` and `constraints`: where a resource prefers to run, with which others, and in which order.
5. `failcount`: how failures are stored, and when they expire.
6. `scheduler.placement.node_criteria`: how stickiness and fail counts change the scores.
7. `scheduler.decision`: the function `schedule`, which turns the Cluster Information Base (CIB), the XML document that
   holds the configuration and the status, into a placement and a list of actions.

``docs/explanation/scheduler.md`` describes the rest of `scheduler`. `simulate` executes actions on a copy of the CIB.

Examples
--------
A web server with ``migration-threshold=3`` restarts in place twice, and its third failure causes a failover. Each
failure is written as ``RESOURCE_OPERATION_INTERVAL@NODE=EXIT_STATUS``, where the status 7 means "not running".

>>> from hasim.cib import Cib
>>> from hasim.core.failcount import get_fail_count
>>> from hasim.core.scheduler import schedule, unpack_cluster
>>> from hasim.core.simulate.injection import Injections, inject
>>> from hasim.core.simulate.transition import simulate_transition
>>> cib = Cib.parse('''
... <cib have-quorum="1"><configuration>
...   <crm_config><cluster_property_set id="options">
...     <nvpair id="fencing" name="stonith-enabled" value="false"/>
...   </cluster_property_set></crm_config>
...   <nodes><node id="1" uname="node1"/><node id="2" uname="node2"/></nodes>
...   <resources><primitive id="web" class="ocf" provider="heartbeat" type="apache">
...     <meta_attributes id="meta"><nvpair id="limit" name="migration-threshold" value="3"/></meta_attributes>
...     <operations><op id="check" name="monitor" interval="10s"/></operations>
...   </primitive></resources>
...   <constraints/>
... </configuration><status/></cib>''')
>>> def react(cib, **events):
...     # Record the events, schedule the response, and execute it.
...     cib = inject(unpack_cluster(cib, now=0), Injections(**events)).cib
...     decision = schedule(cib, now=0)
...     web, node1 = decision.cluster.resource("web"), decision.cluster.nodes[0]
...     print(f"fail count on node1: {get_fail_count(web, node1).count}, web runs on {web.assigned.name}")
...     return simulate_transition(cib, decision.graph, known={"web"}, now=0).cib  # known: all resource IDs
>>> cib = react(cib, node_up=["node1", "node2"])
fail count on node1: 0, web runs on node1
>>> for _ in range(3):
...     cib = react(cib, operations=["web_monitor_10000@node1=7"])
fail count on node1: 1, web runs on node1
fail count on node1: 2, web runs on node1
fail count on node1: 3, web runs on node2
"""
