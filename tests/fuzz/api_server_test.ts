/** The sandbox's Kubernetes API, without a socket: a bad request gets a 4xx and leaves the objects readable. */
import { expect } from "bun:test";
import { createApiServer } from "#sandbox/api_server/mod.ts";
import { decodeProtobuf } from "#sandbox/api_server/protobuf/mod.ts";
import { builtInSchema } from "#sandbox/api_server/schema/mod.ts";
import { StatusError } from "#sandbox/api_server/status_error.ts";
import * as spdy from "#sandbox/api_server/streams/spdy/frames.ts";
import { ManualScheduler } from "#sandbox/api_server/testing/mod.ts";
import { damageBytes } from "./damage.ts";
import { accepts, fuzz } from "./fuzz.ts";
import { anyRequests } from "./generators/api_requests.ts";
import { body, partsOfSchema } from "./generators/protobuf.ts";

const inherited = (): string[] => [Object.prototype, Object, Object.prototype.toString].flatMap(Object.keys);

fuzz("API requests", {
  runs: 150,
  generate: anyRequests,
  async check(requests) {
    const errors: unknown[] = [];
    const onInternalError = (error: unknown): void => void errors.push(error);
    const api = createApiServer({ now: () => 1e12, scheduler: new ManualScheduler(), onInternalError });
    api.addToken("secret", { username: "admin", groups: ["system:masters"] });
    let isAccepted = true;
    for (const { path, headers, ...request } of requests) {
      const init = { ...request, headers: { ...headers, authorization: "Bearer secret" } };
      const answer = await api.fetch(new Request(`http://sandbox${path}`, init));
      const content = await answer.json();
      if (!answer.ok) expect(content).toMatchObject({ kind: "Status", code: answer.status });
      isAccepted &&= answer.ok;
    }
    api.close();
    if (errors.length > 0) throw errors[0];
    expect(inherited(), "A request changed a prototype").toEqual([]);
    return isAccepted;
  },
});

fuzz("API protobuf", {
  runs: 1_000,
  generate(choose) {
    const type = choose.pick([
      "V1Service",
      "V1Deployment",
      "V1Secret",
      "CoreV1Event",
      "V1SubjectAccessReview",
    ]);
    return { type, bytes: damageBytes(choose, body("v1", type, partsOfSchema(choose, builtInSchema(type)))) };
  },
  check: ({ type, bytes }) => accepts(() => decodeProtobuf(bytes, builtInSchema(type)), StatusError),
});

fuzz("API SPDY frames", {
  runs: 1_000,
  generate(choose) {
    const block = damageBytes(choose, spdy.encodeHeaders(new Map([["streamtype", "data"]])));
    const frame = choose.pick([spdy.controlFrame, spdy.dataFrame]);
    return damageBytes(choose, frame(choose.below(9), choose.below(2), block));
  },
  check: (bytes) =>
    accepts(() => {
      const read = spdy.readFrame(Buffer.from(bytes), 1_024);
      if (!read) return;
      expect(read.length).toBe(spdy.frameHeaderBytes + read.frame.body.length);
      spdy.decodeHeaders(read.frame.body);
    }, /^Error: a SPDY /),
});
