/usr/libexec/hasim-agent --unsupported mysql-common.sh
