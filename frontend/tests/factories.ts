// Diagram data with default values for the fields that a test does not specify.

import type { FrameData, InstanceData, NodeData } from "../src/generated/messages";

export const createInstance = (id: string, position: number): InstanceData => ({
  id,
  position,
  key: id,
  kind: "service",
  group: "",
  clone: "",
  role: "",
  state: "running",
  is_helper: false,
  has_failed: false,
  untracked: false,
  note: "",
  selection: "",
});

export const createNode = (name: string, resources: InstanceData[] = []): NodeData => ({
  name,
  resources,
  state: "online",
  style: "online",
  kind: "",
  host: "",
  label: "",
  short_label: "",
  dc: false,
  quorate: true,
  partition: 0,
  selection: "",
  restrictions: [],
});

export const createFrame = (fields: Partial<FrameData>): FrameData => ({
  time: 0,
  clock: "",
  inventory: null,
  nodes: [],
  client: null,
  inactive: [],
  links: [],
  partitions: null,
  broken_links: [],
  facts: {},
  devices: [],
  fencing: [],
  settings: [],
  monitors: {},
  text: "",
  duration: 0,
  events: [],
  messages: [],
  ...fields,
});
