"""The "Your turn" steps of the built-in lessons."""

from typing import Final

from hasim.course import predicates
from hasim.course.exercise import TaskGoal
from hasim.course.failover_goal import build_failover_goal
from hasim.course.lesson_step import LessonStep
from hasim.i18n import Message, translate
from hasim.session import Session


def _has_failed_twice(session: Session, node: str) -> bool:
    return predicates.get_fail_count(session, "httpd", node) == 2 and predicates.get_site_node(session) == node


STEPS: Final = {
    "failover/kill": LessonStep(
        Message("Make `httpd` fail a second time. Click **Kill** on the Board."),
        goals=[TaskGoal(Message("httpd has failed twice on node1"), lambda s: _has_failed_twice(s, "node1"))],
        solution="pkill -9 httpd",
        hints=[
            Message("The Kill button is at the top of the Board. It acts on the resource that is selected next to it."),
            Message("Select httpd in the list, click Kill once, and watch the fail count on node1 rise to 2."),
        ],
    ),
    "failover/kill-node2": LessonStep(
        Message(
            "Make `httpd` fail twice on node2. This time, type the command at node2's prompt in the **Terminal** tab."
        ),
        goals=[TaskGoal(Message("httpd has failed twice on node2"), lambda s: _has_failed_twice(s, "node2"))],
        solution="pkill -9 httpd\npkill -9 httpd",
        hints=[
            Message("A command affects only the node that runs it. Check that the prompt says root@node2."),
            Message("Use the same pkill command as in the cells above. To repeat it, press the Up arrow key."),
        ],
        node="node2",
    ),
    "failover/cleanup": LessonStep(
        Message("Clear the fail count on node1 as well. Use **Clean up** on the Board."),
        goals=[
            TaskGoal(
                Message("all fail counts are cleared"), lambda s: not predicates.get_view(s).failcounts.get("httpd")
            ),
            TaskGoal(Message("the website runs on node2"), lambda s: predicates.get_site_node(s) == "node2"),
            build_failover_goal(Message("the website can fail over")),
        ],
        solution="crm resource cleanup httpd node1",
        hints=[
            Message("A cleanup applies to one resource. Which resource has a fail count in the diagram?"),
            Message("Select httpd in the list at the top of the Board, and click Clean up."),
        ],
        pcs_solution="pcs resource cleanup httpd node=node1",
    ),
    "failover/force-move": LessonStep(
        Message("Force the website back to node1. Click **Move to** on the Board."),
        goals=[
            TaskGoal(Message("the website runs on node1"), lambda s: predicates.get_site_node(s) == "node1"),
            TaskGoal(
                Message("the move was forced"),
                lambda s: any(name.startswith("cli-ban-") for name in predicates.list_cli_constraints(s)),
            ),
            build_failover_goal(Message("nothing but the move prevents a failover"), ignore_moves=True),
        ],
        solution="crm resource move web node1 force",
        hints=[
            Message("The button forces the move if stickiness would otherwise prevent it."),
            Message(
                "Select httpd or web in the first list and node1 in the second, and then click the button between them."
            ),
        ],
        pcs_solution="pcs resource ban web node2",
    ),
    "failover/unmove": LessonStep(
        Message("Bring the website back without a cleanup. Remove the constraints that the move left behind."),
        goals=[
            TaskGoal(Message("the website runs on node2"), lambda s: predicates.get_site_node(s) == "node2"),
            TaskGoal(Message("no extra location constraints remain"), lambda s: not predicates.list_cli_constraints(s)),
            build_failover_goal(Message("nothing but the fail count prevents a failover"), ignore_failures=True),
            TaskGoal(
                Message("the fail count on node1 has not been cleared"),
                lambda s: predicates.get_fail_count(s, "httpd", "node1") >= 3,
                lambda _, lang: translate("failover.cleaned-up", lang),
            ),
        ],
        solution="crm resource unmove web",
        hints=[
            Message("One command removes all the constraints that a move created. It takes the name of the group."),
            Message("In the Terminal tab, use crm resource unmove or pcs resource clear. The group is named web."),
        ],
        pcs_solution="pcs resource clear web",
    ),
}
"""The steps by id."""
