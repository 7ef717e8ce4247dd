"""Storage programs for LVM, file systems, block devices, and DRBD."""
