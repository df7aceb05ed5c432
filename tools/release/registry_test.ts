import { expect, test } from "bun:test";
import { parseRegistry } from "./registry.ts";

test.each(["registry.example.com/team", "192.0.2.1:5000/a/b-c", "localhost/x_y", "registry:5000"])(
  "--registry %s is accepted",
  (text) => expect(parseRegistry(text)).toBe(text),
);

test.each([
  "",
  "team/lab",
  "https://registry.example.com/team",
  "oci://registry.example.com",
  "registry.example.com/Team",
  "registry.example.com/team/",
  "registry.example.com/team:1.0",
])("--registry %j is refused", (text) => expect(() => parseRegistry(text)).toThrow("allowed is HOST/PATH"));
