"""The metadata of further fence agents (fence-agents 4.12, cluster-glue 1.0.12).

The format is that of :mod:`hasim.tools.crm.language.agent_data`. Agents with the same metadata share an entry.
"""

_OUTPUT = "quiet verbose verbose_level debug debug_file version help plug_separator"
_TIMEOUTS = "power_timeout power_wait shell_timeout stonith_status_sleep"
_DELAYS = "delay disable_timeout login_timeout"
_LOGIN = "ip ipaddr ipport login"
_PASSWORD = "passwd passwd_script password password_script"
_SHELL = "cmd_prompt command_prompt identity_file inet4_only inet6_only"
_SNMP = "snmp_auth_prot snmp_priv_passwd snmp_priv_passwd_script snmp_priv_prot snmp_sec_level snmp_version"
_SSL = "ssl ssl_insecure ssl_secure"
_SWITCH = "on automatic=0; off; reboot; status"
_OTHER = "monitor; metadata; manpage"
_RESOURCE = "stop timeout=20s; start timeout=20s"

FENCE_AGENT_TABLE = f"""
stonith:fence_aliyun
    action plug port region access_key secret_key ram_role {_OUTPUT} separator {_DELAYS} {_TIMEOUTS} retry_on
  @ {_SWITCH}; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_alom
    action {_SHELL} {_LOGIN} {_PASSWORD} plug port secure ssh ssh_options username {_OUTPUT} {_DELAYS} port_as_ip
    {_TIMEOUTS} retry_on ssh_path
  @ {_SWITCH}; {_OTHER}; {_RESOURCE}
stonith:fence_amt
    action boot_option ip ipaddr ipport method {_PASSWORD} plug port {_OUTPUT} amttool_path {_DELAYS} port_as_ip
    {_TIMEOUTS} retry_on sudo use_sudo sudo_path
  @ {_SWITCH}; {_OTHER}; {_RESOURCE}
stonith:fence_apc_snmp stonith:fence_eaton_snmp stonith:fence_emerson stonith:fence_ibmblade
stonith:fence_intelmodular stonith:fence_ipdu stonith:fence_tripplite_snmp
    action community {_LOGIN} {_PASSWORD} plug port {_SNMP} username {_OUTPUT} separator {_DELAYS} {_TIMEOUTS}
    retry_on snmpget_path snmpset_path snmpwalk_path
  @ {_SWITCH}; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_aws
    action plug port region access_key secret_key filter boto3_debug {_OUTPUT} separator {_DELAYS} {_TIMEOUTS}
    retry_on
  @ {_SWITCH}; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_azure_arm
    action login {_PASSWORD} plug port username resourceGroup tenantId subscriptionId network-fencing network_fencing
    msi cloud {_OUTPUT} separator {_DELAYS} {_TIMEOUTS} retry_on
  @ {_SWITCH}; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_bladecenter stonith:fence_hds_cb stonith:fence_hpblade
    action {_SHELL} {_LOGIN} {_PASSWORD} plug port secure ssh ssh_options username {_OUTPUT} separator {_DELAYS}
    missing_as_off {_TIMEOUTS} retry_on ssh_path telnet_path
  @ {_SWITCH}; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_brocade
    action {_SHELL} {_LOGIN} {_PASSWORD} plug port secure ssh ssh_options username {_OUTPUT} separator {_DELAYS}
    {_TIMEOUTS} retry_on ssh_path telnet_path
  @ on automatic=1; off; status; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_cdu
    action {_LOGIN} {_PASSWORD} plug port switch username {_OUTPUT} separator {_DELAYS} {_TIMEOUTS} retry_on
    telnet_path
  @ {_SWITCH}; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_cisco_mds stonith:fence_ifmib
    action community {_LOGIN} {_PASSWORD} plug port {_SNMP} username {_OUTPUT} separator {_DELAYS} {_TIMEOUTS}
    retry_on snmpget_path snmpset_path snmpwalk_path
  @ on automatic=1; off; status; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_cisco_ucs
    action {_LOGIN} notls {_PASSWORD} plug port {_SSL} suborg username {_OUTPUT} separator {_DELAYS} missing_as_off
    {_TIMEOUTS} retry_on gnutlscli_path
  @ {_SWITCH}; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_compute
    action auth_url endpoint_type login {_PASSWORD} plug port region_name tenant_name username insecure project-domain
    project_domain user-domain user_domain domain instance_filtering no_shared_storage record_only compute-domain
    compute_domain {_OUTPUT} separator {_DELAYS} {_TIMEOUTS} retry_on
  @ on automatic=1; off; status; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_crosslink
    action crosscableip! plug port timeout {_OUTPUT} separator {_DELAYS} {_TIMEOUTS} retry_on
  @ {_SWITCH}; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_cyberpower_ssh stonith:fence_ilo_moonshot stonith:fence_ldom
    action {_SHELL} {_LOGIN} {_PASSWORD} plug port secure ssh ssh_options username {_OUTPUT} separator {_DELAYS}
    {_TIMEOUTS} retry_on ssh_path
  @ {_SWITCH}; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_docker
    action ip ipaddr ipport method plug port {_SSL} api_version tlscacert tlscert tlskey {_OUTPUT} separator {_DELAYS}
    {_TIMEOUTS} retry_on gnutlscli_path
  @ {_SWITCH}; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_drac
    action cmd_prompt command_prompt {_LOGIN} {_PASSWORD} plug port username {_OUTPUT} {_DELAYS} port_as_ip
    {_TIMEOUTS} retry_on telnet_path
  @ {_SWITCH}; {_OTHER}; {_RESOURCE}
stonith:fence_drac5
    action cmd_prompt command_prompt drac_version identity_file inet4_only inet6_only {_LOGIN} {_PASSWORD} plug port
    secure ssh ssh_options username {_OUTPUT} separator {_DELAYS} {_TIMEOUTS} retry_on ssh_path telnet_path
  @ {_SWITCH}; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_ecloud
    apikey! action plug port {_OUTPUT} separator {_DELAYS} {_TIMEOUTS} retry_on
  @ {_SWITCH}; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_eps
    action hidden_page {_LOGIN} page {_PASSWORD} plug port username {_OUTPUT} separator {_DELAYS} {_TIMEOUTS} retry_on
  @ {_SWITCH}; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_evacuate
    action auth_url endpoint_type login {_PASSWORD} plug port region_name tenant_name username insecure project-domain
    project_domain user-domain user_domain domain instance_filtering no_shared_storage compute-domain compute_domain
    {_OUTPUT} separator {_DELAYS} {_TIMEOUTS} retry_on
  @ {_SWITCH}; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_gce
    action method plug port zone project stackdriver-logging stackdriver_logging baremetalsolution apitimeout retries
    retrysleep serviceaccount plugzonemap proxyhost proxyport earlyexit warntimeout errortimeout runonwarn runonfail
    {_OUTPUT} separator {_DELAYS} {_TIMEOUTS} retry_on
  @ {_SWITCH}; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_heuristics_ping
    action method ping_count ping_good_count ping_interval ping_maxfail ping_targets! ping_timeout {_OUTPUT} {_DELAYS}
    {_TIMEOUTS} retry_on
  @ on automatic=0; off; reboot; {_OTHER}; {_RESOURCE}
stonith:fence_ibm_powervs
    api-type api_type crn! instance! proxy region! token! action plug port {_OUTPUT} separator {_DELAYS} {_TIMEOUTS}
    retry_on
  @ {_SWITCH}; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_ibm_vpc
    apikey! limit proxy region! token_file action plug port {_OUTPUT} separator {_DELAYS} {_TIMEOUTS} retry_on
  @ {_SWITCH}; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_ibmz
    action {_LOGIN} {_PASSWORD} plug port ssl_secure username connect_retries connect_timeout operation_timeout
    read_retries read_timeout load_on_activate {_OUTPUT} separator {_DELAYS} {_TIMEOUTS} retry_on
  @ {_SWITCH}; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_idrac stonith:fence_ilo3 stonith:fence_ilo4 stonith:fence_ilo5 stonith:fence_imm
stonith:fence_ipmilanplus
    action auth cipher hexadecimal_kg ip ipaddr ipport lanplus login method {_PASSWORD} plug port privlvl target
    username {_OUTPUT} delay disable_timeout ipmitool_path login_timeout port_as_ip {_TIMEOUTS} ipmitool_timeout
    retry_on sudo use_sudo sudo_path
  @ {_SWITCH}; {_OTHER}; diag; {_RESOURCE}
stonith:fence_ilo stonith:fence_ilo2
    action {_LOGIN} notls {_PASSWORD} plug port ribcl ribcl_version {_SSL} tls1.0 username {_OUTPUT} {_DELAYS}
    port_as_ip {_TIMEOUTS} retry_on gnutlscli_path
  @ {_SWITCH}; {_OTHER}; {_RESOURCE}
stonith:fence_ilo3_ssh stonith:fence_ilo4_ssh stonith:fence_ilo5_ssh stonith:fence_ilo_ssh
    action {_SHELL} {_LOGIN} method {_PASSWORD} plug port secure ssh ssh_options username {_OUTPUT} {_DELAYS}
    port_as_ip {_TIMEOUTS} retry_on ssh_path telnet_path
  @ {_SWITCH}; {_OTHER}; {_RESOURCE}
stonith:fence_ilo_mp stonith:fence_rsa stonith:fence_rsb
    action {_SHELL} {_LOGIN} {_PASSWORD} plug port secure ssh ssh_options username {_OUTPUT} {_DELAYS} port_as_ip
    {_TIMEOUTS} retry_on ssh_path telnet_path
  @ {_SWITCH}; {_OTHER}; {_RESOURCE}
stonith:fence_ironic
    action auth-url auth_url login {_PASSWORD} plug port tenant-name tenant_name username {_OUTPUT} separator
    {_DELAYS} openstack-path openstack_path {_TIMEOUTS} retry_on
  @ {_SWITCH}; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_kubevirt
    action plug port ssl_insecure namespace kubeconfig apiversion {_OUTPUT} separator {_DELAYS} {_TIMEOUTS} retry_on
  @ {_SWITCH}; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_lindypdu
    action community {_LOGIN} {_PASSWORD} plug port {_SNMP} switch username {_OUTPUT} separator {_DELAYS} {_TIMEOUTS}
    retry_on snmpget_path snmpset_path snmpwalk_path
  @ {_SWITCH}; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_lpar
    action cmd_prompt command_prompt hmc_version identity_file inet4_only inet6_only {_LOGIN} managed! {_PASSWORD}
    plug port secure ssh ssh_options username {_OUTPUT} separator {_DELAYS} {_TIMEOUTS} retry_on ssh_path
  @ {_SWITCH}; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_mpath
    action devices key plug port suppress-errors suppress_errors {_OUTPUT} {_DELAYS} mpathpersist_path {_TIMEOUTS}
    store_path retry_on sudo use_sudo sudo_path
  @ on on_target=1 automatic=1; off; status; {_OTHER}; {_RESOURCE}
stonith:fence_netio stonith:fence_raritan
    action {_LOGIN} {_PASSWORD} plug port username {_OUTPUT} separator {_DELAYS} {_TIMEOUTS} retry_on telnet_path
  @ {_SWITCH}; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_openstack
    action login {_PASSWORD} plug port ssl_insecure username auth-url auth_url project-name project_name
    user-domain-name user_domain_name project-domain-name project_domain_name cloud openrc uuid cacert apitimeout
    {_OUTPUT} separator {_DELAYS} {_TIMEOUTS} retry_on
  @ {_SWITCH}; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_ovh
    action email! login {_PASSWORD} plug port username {_OUTPUT} separator {_DELAYS} {_TIMEOUTS} retry_on
  @ on automatic=0; off; reboot; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_powerman
    action ip ipaddr ipport plug port {_OUTPUT} {_DELAYS} port_as_ip power_timeout power_wait powerman_path
    shell_timeout stonith_status_sleep retry_on
  @ {_SWITCH}; {_OTHER}; {_RESOURCE}
stonith:fence_pve
    action {_LOGIN} method {_PASSWORD} plug port {_SSL} username pve_node pve_node_auto vmtype! node_name nodename
    {_OUTPUT} separator {_DELAYS} {_TIMEOUTS} retry_on gnutlscli_path
  @ {_SWITCH}; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_raritan_px3 stonith:fence_wti
    action {_SHELL} {_LOGIN} {_PASSWORD} plug port secure ssh ssh_options username {_OUTPUT} separator {_DELAYS}
    {_TIMEOUTS} retry_on ssh_path telnet_path
  @ {_SWITCH}; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_rcd_serial
    action method serial_port! {_OUTPUT} {_DELAYS} {_TIMEOUTS} retry_on
  @ reboot; {_OTHER}; {_RESOURCE}
stonith:fence_redfish
    action {_LOGIN} {_PASSWORD} plug port redfish-uri redfish_uri {_SSL} systems-uri systems_uri username {_OUTPUT}
    {_DELAYS} port_as_ip {_TIMEOUTS} retry_on gnutlscli_path
  @ {_SWITCH}; {_OTHER}; diag; {_RESOURCE}
stonith:fence_rhevm
    action {_LOGIN} notls {_PASSWORD} plug port {_SSL} use_cookies username api_version cookie_file api_path
    disable_http_filter {_OUTPUT} separator {_DELAYS} {_TIMEOUTS} retry_on gnutlscli_path
  @ {_SWITCH}; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_sanbox2
    action cmd_prompt command_prompt {_LOGIN} {_PASSWORD} plug port username {_OUTPUT} separator {_DELAYS} {_TIMEOUTS}
    retry_on telnet_path
  @ on automatic=1; off; status; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_skalar
    action force graceful {_LOGIN} {_PASSWORD} plug port {_SSL} username {_OUTPUT} separator {_DELAYS} {_TIMEOUTS}
    retry_on gnutlscli_path
  @ {_SWITCH}; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_vbox
    action {_SHELL} {_LOGIN} {_PASSWORD} plug port secure ssh ssh_options username {_OUTPUT} separator delay
    disable_timeout host_os login_timeout missing_as_off {_TIMEOUTS} vboxmanage_path retry_on sudo use_sudo ssh_path
    sudo_path
  @ {_SWITCH}; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_virt
    debug serial_device serial_params channel_address ipport plug port action timeout ipaddr vsock auth hash key_file
    delay domain
  @ null; on; off; reboot; metadata; status; monitor; list; list-status; {_RESOURCE}
stonith:fence_vmware
    action exec identity_file inet4_only inet6_only {_LOGIN} {_PASSWORD} plug port secure ssh ssh_options username
    vmware_type vmware_datacenter {_OUTPUT} {_DELAYS} port_as_ip {_TIMEOUTS} retry_on ssh_path
  @ {_SWITCH}; {_OTHER}; {_RESOURCE}
stonith:fence_vmware_rest
    action {_LOGIN} notls {_PASSWORD} plug port {_SSL} username api_path filter {_OUTPUT} separator {_DELAYS}
    {_TIMEOUTS} retry_on gnutlscli_path
  @ {_SWITCH}; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_vmware_soap
    action {_LOGIN} notls {_PASSWORD} plug port {_SSL} username {_OUTPUT} separator {_DELAYS} {_TIMEOUTS} retry_on
    gnutlscli_path
  @ {_SWITCH}; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_vmware_vcloud
    action {_LOGIN} notls {_PASSWORD} plug port {_SSL} username api_path {_OUTPUT} separator {_DELAYS} {_TIMEOUTS}
    retry_on gnutlscli_path
  @ {_SWITCH}; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_xenapi
    action login {_PASSWORD} plug port session_url! username {_OUTPUT} separator {_DELAYS} {_TIMEOUTS} retry_on
  @ {_SWITCH}; list; list-status; {_OTHER}; {_RESOURCE}
stonith:fence_xvm
    debug ip_family multicast_address ipport retrans auth hash key_file plug port use_uuid action timeout delay domain
  @ null; on; off; reboot; metadata; status; monitor; list; list-status; {_RESOURCE}
stonith:fence_zvmip
    action inet4_only inet6_only {_LOGIN} method {_PASSWORD} plug port {_SSL} username disable_ssl {_OUTPUT} separator
    {_DELAYS} missing_as_off {_TIMEOUTS} retry_on gnutlscli_path
  @ {_SWITCH}; list; list-status; {_OTHER}; {_RESOURCE}
stonith:external/libvirt
    hostlist!~ hypervisor_uri! reset_method
  @ start timeout=20; stop timeout=15; status timeout=20; monitor timeout=20 interval=3600
stonith:external/vcenter
    HOSTLIST! VI_SERVER VI_PROTOCOL VI_PORTNUMBER VI_SERVICEPATH VI_CREDSTORE! RESETPOWERON
    PERL_LWP_SSL_VERIFY_HOSTNAME
  @ start timeout=20; stop timeout=15; status timeout=20; monitor timeout=20 interval=3600
"""
