/usr/libexec/hasim-agent --unsupported lvm-tag.sh
