/usr/libexec/hasim-agent --unsupported nfsserver-redhat.sh
