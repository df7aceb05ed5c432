import { Hono } from "hono";
import { bodyLimit } from "hono/body-limit";
import type { Fault } from "../fault.ts";
import { largeBodiesInTurn } from "../load/large_bodies.ts";
import type { AdmissionPort } from "../ports.ts";
import { answerAdmission, answerValues } from "./admission.ts";
import { answerConversion } from "./conversion.ts";
import { MalformedReview } from "./review.ts";

export interface WebhookOptions {
  admission: AdmissionPort;
  /** Logs our own errors. */
  fault?: Fault;
}

/** The API server limits requests to 3 MiB; a review contains an object twice, and a conversion a list of them. */
const bodyBytesMax = 16 * 1024 * 1024;

/** Answers AdmissionReviews at MetalLB's paths and ConversionReviews at /convert. The caller adds TLS. */
export function createWebhooks({ admission, fault = console.error }: WebhookOptions): Hono {
  const app = new Hono();
  app.use(
    largeBodiesInTurn((c) =>
      c.text("too many large reviews wait for an answer", 503, { "Retry-After": "1" }),
    ),
  );
  app.use(
    bodyLimit({
      maxSize: bodyBytesMax,
      onError: (c) => c.text(`the body is larger than ${bodyBytesMax} bytes`, 413),
    }),
  );
  const serve = (path: string, answerTo: (body: string) => object | undefined): void => {
    app.post(path, async (c) => {
      const answer = answerTo(await c.req.text());
      if (answer) return c.json(answer);
      c.header("Retry-After", "1");
      return c.text("the controller has not listed the configuration yet; try again in a moment", 503);
    });
  };
  for (const { path, kind } of validatedKinds) serve(path, (body) => answerAdmission(kind, body, admission));
  serve("/validate-helm-values", (body) => answerValues(body, admission));
  app.post(conversionPath, async (c) => c.json(answerConversion(await c.req.text())));
  app.notFound((c) => c.text(`${c.req.method} ${c.req.path} is not a webhook of this server`, 404));
  app.onError((error, c) => {
    if (error instanceof MalformedReview) return c.text(error.message, 400);
    fault(`webhook: ${c.req.path} failed`, { error, stack: error.stack });
    return c.text("the review failed by a fault of the controller; its log says which", 500);
  });
  return app;
}

/** The kinds in MetalLB's webhook paths, which its webhook configurations use. */
export const validatedKinds = [
  { path: "/validate-metallb-io-v1beta2-bgppeer", kind: "BGPPeer" },
  { path: "/validate-metallb-io-v1beta1-bfdprofile", kind: "BFDProfile" },
  { path: "/validate-metallb-io-v1beta1-bgpadvertisement", kind: "BGPAdvertisement" },
  { path: "/validate-metallb-io-v1beta1-community", kind: "Community" },
  { path: "/validate-metallb-io-v1beta1-ipaddresspool", kind: "IPAddressPool" },
  { path: "/validate-metallb-io-v1beta1-l2advertisement", kind: "L2Advertisement" },
] as const;

export const conversionPath = "/convert";
