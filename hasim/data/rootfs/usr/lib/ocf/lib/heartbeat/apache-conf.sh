/usr/libexec/hasim-agent --unsupported apache-conf.sh
