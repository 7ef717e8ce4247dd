/usr/libexec/hasim-agent --unsupported openstack-common.sh
