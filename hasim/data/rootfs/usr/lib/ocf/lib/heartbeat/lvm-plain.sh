/usr/libexec/hasim-agent --unsupported lvm-plain.sh
