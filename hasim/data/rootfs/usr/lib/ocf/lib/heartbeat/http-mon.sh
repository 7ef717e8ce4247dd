/usr/libexec/hasim-agent --unsupported http-mon.sh
