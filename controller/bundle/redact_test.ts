import { expect, test } from "bun:test";
import { hidden, redact, redactText } from "./redact.ts";

test("a BGPPeer's password is hidden, also in kubectl's last-applied annotation", () => {
  const spec = { myASN: 64500, peerAddress: "192.0.2.1", password: "s3cret" };
  const redacted = redact({
    kind: "BGPPeer",
    metadata: {
      name: "router",
      annotations: {
        "kubectl.kubernetes.io/last-applied-configuration": JSON.stringify({ spec }),
        "metallb.io/connection-mode": "passive",
      },
      managedFields: [{ manager: "kubectl" }],
    },
    spec,
  });
  expect(JSON.stringify(redacted)).not.toContain("s3cret");
  expect(redacted).toEqual({
    kind: "BGPPeer",
    metadata: {
      name: "router",
      annotations: {
        "kubectl.kubernetes.io/last-applied-configuration": hidden,
        "metallb.io/connection-mode": "passive",
      },
    },
    spec: { ...spec, password: hidden },
  });
});

test("names of Secrets stay, values of secret variables are removed", () => {
  const redacted = redact({
    metadata: { name: "speaker" },
    spec: {
      passwordSecret: { name: "bgp", namespace: "metallb-system" },
      volumes: [{ name: "memberlist", secret: { secretName: "memberlist" } }],
      command: ["/usr/bin/metallb", "speaker"],
      env: [
        { name: "METALLB_ML_SECRET_KEY", value: "abc" },
        { name: "METALLB_NODE_NAME", value: "node1" },
        { name: "PROXY_PASSWORD", valueFrom: { secretKeyRef: { name: "proxy", key: "password" } } },
      ],
    },
  });
  expect(redacted.spec).toEqual({
    passwordSecret: { name: "bgp", namespace: "metallb-system" },
    volumes: [{ name: "memberlist", secret: { secretName: "memberlist" } }],
    command: ["/usr/bin/metallb", "speaker"],
    env: [
      { name: "METALLB_ML_SECRET_KEY", value: hidden },
      { name: "METALLB_NODE_NAME", value: "node1" },
      { name: "PROXY_PASSWORD", valueFrom: { secretKeyRef: { name: "proxy", key: "password" } } },
    ],
  });
});

const encoded = Bun.gzipSync('{"password":"hunter2"}').toBase64();

test.each([
  "objectset.rio.cattle.io/applied",
  "kapp.k14s.io/original",
  "k3s.io/node-args",
  "metallb.io/unknown",
])("the annotation %s keeps only its name, also in a Pod template", (name) => {
  const deployment = (value: string) => {
    const annotations = {
      [name]: value,
      "meta.helm.sh/release-name": "metallb",
      "metallb.universe.tf/address-pool": "lan",
    };
    return {
      metadata: { name: "controller", annotations },
      spec: { template: { metadata: { annotations } } },
    };
  };
  expect(redact(deployment(encoded))).toEqual(deployment(hidden));
});

test("of ConfigMaps, only the excluded interfaces are shown", () => {
  const configMap = (value: string) => ({
    metadata: { name: "config" },
    data: { config: value, extras: value, "excludel2.yaml": "announcedInterfacesToExclude: [^lo$]" },
    binaryData: { backup: value },
  });
  expect(redact(configMap(encoded))).toEqual(configMap(hidden));
});

test("of containers, only MetalLB's flags and settings are shown", () => {
  const pod = (value: string) => ({
    metadata: { name: "speaker" },
    spec: {
      containers: [
        { image: "quay.io/metallb/speaker:v0.15.2", args: ["--port=7472"] },
        {
          image: "example.com/renamed",
          command: ["/usr/bin/metallb", "speaker"],
          env: [
            { name: "METALLB_ML_SECRET_NAME", value: "memberlist" },
            { name: "METALLB_OBJECTS", value },
            { name: "API_KEY", value },
          ],
          livenessProbe: { httpGet: { httpHeaders: [{ name: "Authorization", value }] } },
          lifecycle: { preStop: { exec: { command: [value] } } },
        },
        { image: "localhost/metallb-ts", command: [value], args: [value] },
        { image: "example.com/metallb/exporter", args: [value], env: [{ name: "METALLB_KEY", value }] },
      ],
      volumes: [{ csi: { volumeAttributes: { key: value } } }, { flexVolume: { options: { key: value } } }],
    },
  });
  expect(redact(pod(encoded))).toEqual(pod(hidden));
});

test.each([
  '{"peers":[{"password":"hunter2","asn":1}]}',
  JSON.stringify({ password: 'a"hunter2' }),
  JSON.stringify({ text: JSON.stringify({ password: 'a"hunter2' }) }),
  "password: 'it''s hunter2'",
  "password: |\n  hunter2",
  "password: >-\r\n  first\r\n\r\n  hunter2",
  "password:\n  hunter2",
  "password: &anchor hunter2",
  "neighbor 10.0.0.1 password hunter2",
  'password "hunter2";',
  "--password=hunter2",
  "--password hunter2",
  "{peers: [{password: hunter2}]}",
  "https://admin:hunter2@proxy:3128",
])("a password in a log or a message is hidden, and the other lines stay: %j", (text) => {
  const message = `before\n${text}\nafter`;
  for (const redacted of [redactText(message), redact({ metadata: { name: "event" }, message }).message]) {
    expect(redacted).not.toContain("hunter2");
    expect(redacted).toMatch(/^before\n.*\(hidden\).*\nafter$/);
  }
});

test("messages about tokens stay, in events and in logs", () => {
  const message = "the bearer token is not valid";
  expect(redact({ metadata: { name: "event" }, message }).message).toBe(message);
  expect(redactText(`{"msg":"${message}"}`)).toBe(`{"msg":"${message}"}`);
  expect(redactText("neighbor 10.0.0.1 password hunter2")).not.toContain("hunter2");
});
