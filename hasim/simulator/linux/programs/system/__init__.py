"""Programs that show or change the state of the machine, such as systemctl, ps, ip, yum and ssh."""
