a node is unfenced before a device that provides unfencing starts there:
  config: |
    primitive disk stonith:fence_scsi meta provides=unfencing
    property stonith-enabled=true
  expect:
    summary:
      - Fence (on) n1 'required by disk start'
      - Start disk ( n1 )
    graph:
      - stonith-n1-on n1
      - disk start n1 <- stonith-n1-on n1

no node is unfenced while fencing is disabled:
  config: |
    primitive disk stonith:fence_scsi meta provides=unfencing
  expect:
    summary:
      - Start disk ( n1 )
    graph:
      - disk start n1
