import { describe, expect, test } from "bun:test";
import { PathAccess, TokenReviewer } from "./access_review.ts";
import { type KubeObject, resources } from "./types.ts";

const ann = { username: "ann", groups: ["admins"] };

/** An API server that knows Ann's token and her rights. */
class Reviews {
  readonly reviewed: unknown[] = [];
  user = ann;
  isKnown = true;
  isAllowed = true;

  async review(resource: { plural: string }, object: { spec?: unknown }): Promise<KubeObject> {
    this.reviewed.push(object.spec);
    const isToken = resource.plural === "tokenreviews";
    const status = isToken
      ? { authenticated: this.isKnown, ...(this.isKnown && { user: this.user }) }
      : { allowed: this.isAllowed };
    return { metadata: { name: "" }, status };
  }
}

test("authenticate() returns name and groups of a user who may list Services everywhere", async () => {
  const client = new Reviews();
  expect(await new TokenReviewer(client).authenticate("t")).toEqual(ann);
  expect(client.reviewed).toEqual([
    { token: "t" },
    {
      user: "ann",
      uid: "",
      groups: ["admins"],
      extra: {},
      resourceAttributes: { group: "", resource: "services", verb: "list" },
    },
  ]);
});

test("a valid token without that right is distinguished from an invalid one", async () => {
  const client = new Reviews();
  const reviewer = new TokenReviewer(client);
  client.isAllowed = false;
  expect(await reviewer.authenticate("t")).toEqual({ username: "ann", groups: [], isForbidden: true });
  client.isKnown = false;
  expect(await reviewer.authenticate("t")).toBeUndefined();
  expect(await reviewer.authenticate("")).toBeUndefined();
  expect(client.reviewed).toHaveLength(3);
});

test("with a cache it checks a valid token once a minute and any other each time", async () => {
  const client = new Reviews();
  let now = 0;
  const reviewer = new TokenReviewer(client, { rememberMs: 60_000, now: () => now });
  await reviewer.authenticate("good");
  now = 59_999;
  expect(await reviewer.authenticate("good")).toEqual(ann);
  expect(client.reviewed).toHaveLength(2);
  now = 60_000;
  await reviewer.authenticate("good");
  expect(client.reviewed).toHaveLength(4);
  client.isAllowed = false;
  await reviewer.authenticate("other");
  await reviewer.authenticate("other");
  expect(client.reviewed).toHaveLength(8);
});

test.each([
  ["metallb-system", 86_400, 3_600],
  ["metallb-system", 600, 600],
  ["metallb-system-2", 600, 60],
  ["shop", 10, 10],
])(
  "the token of an account in %s that lives for %d s is reviewed again after %d s",
  async (namespace, exp, seconds) => {
    const client = new Reviews();
    client.user = { username: `system:serviceaccount:${namespace}:controller`, groups: [] };
    let now = 0;
    const reviewer = new TokenReviewer(client, {
      rememberMs: 60_000,
      ownNamespace: "metallb-system",
      now: () => now,
    });
    const token = `header.${Buffer.from(JSON.stringify({ exp })).toString("base64url")}.signature`;
    await reviewer.authenticate(token);
    client.isKnown = false;
    now = seconds * 1_000 - 1;
    expect(await reviewer.authenticate(token)).toEqual(client.user);
    now++;
    expect(await reviewer.authenticate(token)).toBeUndefined();
  },
);

test("rejects when the API server is away, and when it answers nonsense", async () => {
  const away = {
    review: async () => {
      throw new Error("ECONNREFUSED");
    },
  };
  expect(new TokenReviewer(away).authenticate("t")).rejects.toThrow("ECONNREFUSED");
  const odd = { review: async () => ({ kind: "TokenReview" }) };
  expect(new TokenReviewer(odd).authenticate("t")).rejects.toThrow();
});

const scraper = {
  username: "ann",
  uid: "u1",
  groups: ["scrapers"],
  extra: { "example.net/scopes": ["read"] },
};

function start(answers: (object | Error)[]) {
  const asked: { plural: string; spec: unknown }[] = [];
  const warnings: unknown[] = [];
  const access = new PathAccess(
    {
      async review({ plural }, { spec }) {
        asked.push({ plural, spec });
        const answer = answers[asked.length - 1];
        if (answer instanceof Error) throw answer;
        return answer as unknown as KubeObject;
      },
    },
    { warn: (...line) => warnings.push(line) },
  );
  return { asked, warnings, review: () => access.review("token", "/metrics") };
}

describe("PathAccess", () => {
  test("identifies the token's user, then checks the right with all data of the user", async () => {
    const { asked, review } = start([
      { status: { authenticated: true, user: scraper } },
      { status: { allowed: true } },
    ]);
    expect(await review()).toEqual({ code: "allowed", identity: { username: "ann", groups: ["scrapers"] } });
    expect(asked).toEqual([
      { plural: resources.tokenReviews.plural, spec: { token: "token" } },
      {
        plural: "subjectaccessreviews",
        spec: {
          user: "ann",
          uid: "u1",
          groups: ["scrapers"],
          extra: { "example.net/scopes": ["read"] },
          nonResourceAttributes: { path: "/metrics", verb: "get" },
        },
      },
    ]);
  });

  test.each([
    [[{ status: { authenticated: false, error: "expired" } }], { code: "unauthenticated" }],
    [[{ status: { error: "expired" } }], { code: "unauthenticated" }],
    [
      [{ status: { authenticated: true, user: scraper } }, { status: { allowed: false, reason: "no" } }],
      { code: "forbidden", username: "ann" },
    ],
    [
      [{ status: { authenticated: true, user: { username: "ann" } } }, { status: {} }],
      { code: "forbidden", username: "ann" },
    ],
  ])("%j: %j", async (answers, verdict) => {
    expect(await start(answers).review()).toEqual(verdict as never);
  });

  test("rejects and logs when the API is away, and when it answers nonsense", async () => {
    for (const answers of [[new Error("ECONNREFUSED")], [{ kind: "TokenReview" }]]) {
      const { review, warnings } = start(answers);
      expect(review()).rejects.toThrow();
      await review().catch(() => {});
      expect(JSON.stringify(warnings)).toContain('"path":"/metrics"');
      expect(JSON.stringify(warnings)).not.toContain("token");
    }
  });
});
