/usr/libexec/hasim-agent --unsupported ora-common.sh
