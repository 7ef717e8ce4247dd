/usr/libexec/hasim-agent --unsupported sapdb.sh
