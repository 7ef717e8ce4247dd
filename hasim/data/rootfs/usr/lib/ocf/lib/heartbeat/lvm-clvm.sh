/usr/libexec/hasim-agent --unsupported lvm-clvm.sh
