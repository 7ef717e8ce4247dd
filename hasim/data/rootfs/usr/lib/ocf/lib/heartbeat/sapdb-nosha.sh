/usr/libexec/hasim-agent --unsupported sapdb-nosha.sh
