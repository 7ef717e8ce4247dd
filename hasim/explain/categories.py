"""The categories of causes, as sets of `Cause.key`. The spelling of a key implies nothing."""

# fmt: off
OFFLINE = {"offline", "offline-power", "offline-booting", "offline-software", "offline-network"}
NO_QUORUM = {"no-quorum", "no-quorum-votes", "no-quorum-pair", "no-quorum-tie", "no-quorum-waiting",
             "no-quorum-two-node"}
FENCING_NEEDS_QUORUM = {"unclean-no-quorum", "unclean-no-quorum-votes", "unclean-no-quorum-pair",
                        "unclean-no-quorum-two-node"}
UNFENCED = {"unfenced", "unfenced-unknown", "unfenced-level", "unfenced-failed", "unfenced-unanswered",
            "unfenced-banned", "unfenced-opt-in", "unfenced-unusable", "unfenced-disabled", "unfenced-no-agent",
            "unfenced-no-watchdog-timeout"}
UNCLEAN = {"unclean", "unclean-unknown", "unclean-level", "unclean-failed", "unclean-unanswered", "unclean-banned",
           "unclean-opt-in", "unclean-unusable", "unclean-disabled", "unclean-no-agent", "unclean-no-watchdog-timeout",
           "unclean-no-fencing", "unclean-no-device", "unclean-maintenance", *FENCING_NEEDS_QUORUM}
DEVICE_FAILURE = {"start-failed", "unclean-failed", "unclean-unanswered", "unclean-unusable", "unfenced-failed",
                  "unfenced-unanswered", "unfenced-unusable"}
ATTRIBUTE = {"attribute", "attribute-string", "attribute-stale", "attribute-unset", "attribute-misnamed",
             "attribute-unwritten", "attribute-unreported"}
# These separate nodes although the network works.
COROSYNC_FAULT = {"join.restart", "join.mismatch", "join.unlisted", "join.own-address", "join.wrong-host",
                  "join.loopback", "join.bindnetaddr", "join.frozen"}
# fmt: on
PACEMAKER_DOWN = {"join.pacemaker", "join.package", "join.masked", "join.watchdog", "join.sbd-header", "join.sbd-disk"}
NOT_SET_UP = {"join.no-conf", "join.auth", "offline-software", "absent"}
AWAITS_FENCING = UNCLEAN | UNFENCED
LACKS_QUORUM = NO_QUORUM | FENCING_NEEDS_QUORUM
LOST_CONTACT = AWAITS_FENCING | NO_QUORUM | {"offline-network"}
MISSING_NODE = LOST_CONTACT | OFFLINE | {"pending", "absent"}
STANDBY = {"standby", "standby-on-fail"}
UNAVAILABLE_NODE = AWAITS_FENCING | OFFLINE | STANDBY
UNMANAGED = {"maintenance-mode", "unmanaged"}
# A user normally brings these about on purpose.
REQUESTED = UNMANAGED | {"target-role", "standby", "offline-power", "offline-booting", "offline-software"}
RECOVERING = {"recovers", "recovers-repeatedly"}
CANNOT_START = {"start-failed", "not-installed", "no-agent"}
# An omitted step of the configuration can bring these about.
LACKS_SETUP = CANNOT_START | ATTRIBUTE | {"no-fence-device", "unclean-no-device", "opt-in", "missing-constraint"}
FAILURE_BAN = CANNOT_START | {"failures", "failed", "failed-policy", "missing-constraint", "standby-on-fail"}
# These get remedies even if the resource is running.
REPAIRABLE = RECOVERING | CANNOT_START | {"restarted", "recovered", "failures", "cli-ban", "preferred"}
REPAIRABLE |= {"standby-on-fail", "preferred-anyway"}
CONSTRAINT_BAN = {"location", "location-negative", "cli-ban", "anti-colocation", "anti-colocation-optional"}
CONSTRAINT_BAN |= {"anti-colocation-promoted"}
COLOCATION = {"colocation", "colocation-unpromoted", "colocation-elsewhere"}
EQUAL_SCORES = {"equal", "equal-stays", "equal-balanced", "equal-starts"}
UNCERTAIN = {"unknown-attribute.stub", "unknown-attribute.no-status", "unknown-ticket"}
TIE = EQUAL_SCORES | {"allowed"}
ABSENCE = OFFLINE | {"standby"}
PARTITION = LACKS_QUORUM | {"offline-network"}
# These only repeat a trigger such as "node1 lost power".
NODE_STATE = AWAITS_FENCING | ABSENCE | {"shutting-down", "pending"}
# These pass by themselves.
TRANSIENT = {"unclean", "unfenced", "loss-undetected", "loss-undetected.booting", "monitor-interval"}
UNMONITORED = {"unmonitored", "monitor-disabled", "monitor-idle"}
PROBE_FINDING = {"not-installed", "no-agent"}
# These keep a resource off a node until a fail count is cleared.
COUNTED_FAILURE = {"failures", "start-failed", "standby-on-fail"}
RECOVERED = {"restarted", "recovered"}
PAST_FAILURE = RECOVERING | RECOVERED
