a volume is attached for its pod, and detached after it:
  - {}
  - Pod/one:
      phase: Pending
    VolumeAttachment/csi-*:
      attached: false
  - VolumeAttachment/csi-*:
      attached: true
    events:
      - 'Pod/one SuccessfulAttachVolume: AttachVolume.Attach succeeded for volume "$ns.v" '
  - Pod/one:
      deleting: true
    VolumeAttachment/csi-*: gone
a volume for one node is not attached to a second:
  - {}
  - Pod/one:
      phase: Pending
    VolumeAttachment/csi-*:
      attached: false
  - VolumeAttachment/csi-*:
      attached: true
    events:
      - 'Pod/one SuccessfulAttachVolume: AttachVolume.Attach succeeded for volume "$ns.v" '
  - Pod/two:
      phase: Pending
    events:
      - 'Pod/two FailedAttachVolume: Waiting for detach for volume "$ns.v" Volume is already used by pod(s) one'
  - Pod/one:
      deleting: true
    VolumeAttachment/csi-*:
      attached: false
a volume that its node still uses stays attached:
  - {}
  - Pod/one:
      phase: Pending
    VolumeAttachment/csi-*:
      attached: false
  - VolumeAttachment/csi-*:
      attached: true
    events:
      - 'Pod/one SuccessfulAttachVolume: AttachVolume.Attach succeeded for volume "$ns.v" '
  - Pod/one:
      deleting: true
  - VolumeAttachment/csi-*: gone
