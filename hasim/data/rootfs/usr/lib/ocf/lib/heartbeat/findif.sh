/usr/libexec/hasim-agent --unsupported findif.sh
