/** Each kind of change in a scene of `scenes.ts`: how it is asked for, what its preview is called, and where its result shows. */
import type { Page } from "playwright-core";
import { annotate, type Change } from "#server/ports.ts";

type Request = readonly [path: string, form: Record<string, string>];
export type PreviewCase = readonly [en: string, ko: string, request: Request, landing: string];

export const changing = (change: Change): Request => ["/preview", { change: JSON.stringify(change) }];
const asking = (action: string, value: string): Request => [
  "/preview",
  { action, value, namespace: "shop", service: "cart" },
];
export const manifest = (kind: string, name: string, spec: object): string =>
  JSON.stringify({
    apiVersion: kind === "Service" ? "v1" : "metallb.io/v1beta1",
    kind,
    metadata: { name },
    spec,
  });
const creating = (kind: "IPAddressPool" | "L2Advertisement" | "Service", spec: object): Request =>
  changing({ what: "create", kind, text: manifest(kind, "new", spec) });

export const drain = (value: string | null): Request =>
  changing(annotate({ kind: "Node", name: "edge-2" }, { "metallb.io/drain": value }));
export const office = { kind: "IPAddressPool", name: "office" } as const;
export const setAs = (peerASN: number): Request =>
  changing({ what: "patch", target: { kind: "BGPPeer", name: "tor" }, patch: { spec: { peerASN } } });
const cart = { kind: "Service", namespace: "shop", name: "cart" } as const;
const cartPage = "/services/shop/cart";
/** The test gives shop/cart this address. */
export const cartAddress = "10.20.127.200";

/** In an order in which each can be carried out after those before it. */
export const previewCases: readonly PreviewCase[] = [
  ["Drain edge-2", "edge-2 드레인", drain("true"), "/speakers/edge-2"],
  ["Resume edge-2", "edge-2 드레인 해제", drain(null), "/speakers/edge-2"],
  [
    `Keep ${cartAddress} for shop/cart`,
    `shop/cart 서비스를 ${cartAddress} 주소로 고정`,
    asking("pin", cartAddress),
    cartPage,
  ],
  ["Move shop/cart to edge-3", "shop/cart 서비스를 edge-3 노드로 이동", asking("prefer", "edge-3"), cartPage],
  [
    "Give shop/cart the address 10.20.127.9",
    "shop/cart 서비스에 10.20.127.9 주소 할당",
    asking("pin", "10.20.127.9"),
    cartPage,
  ],
  ["Allow any address for shop/cart", "shop/cart 서비스의 주소 고정 해제", asking("pin", ""), cartPage],
  [
    "Move shop/cart to pool public",
    "shop/cart 서비스를 public 풀로 이동",
    asking("move", "public"),
    cartPage,
  ],
  [
    "Reserve the address of shop/cart",
    "shop/cart 서비스의 주소 예약",
    changing(annotate(cart, { "metallb.io/reserve": "true" })),
    cartPage,
  ],
  [
    "Reserve 10.20.127.7 for shop/later",
    "shop/later 서비스에 10.20.127.7 주소 예약",
    ["/reserve", { pool: "office", address: "10.20.127.7", service: "shop/later" }],
    "/pools/office",
  ],
  [
    "End the reservation for shop/later",
    "shop/later 서비스의 예약 해제",
    ["/reserve", { pool: "office", endReservationOf: "shop/later" }],
    "/pools/office",
  ],
  [
    "Create Service default/new",
    "Service default/new 생성",
    creating("Service", { type: "LoadBalancer", ports: [{ port: 80 }] }),
    "/services/default/new",
  ],
  [
    "Create pool new",
    "new 풀 생성",
    creating("IPAddressPool", { addresses: ["10.30.0.0/28"] }),
    "/pools/new",
  ],
  [
    "Create L2Advertisement new",
    "L2Advertisement new 생성",
    creating("L2Advertisement", { ipAddressPools: ["new"] }),
    "/layer2",
  ],
  [
    "Save pool new",
    "new 풀 저장",
    [
      "/preview",
      {
        kind: "IPAddressPool",
        name: "new",
        source: "text",
        text: manifest("IPAddressPool", "new", { addresses: ["10.30.0.0/27"] }),
      },
    ],
    "/pools/new",
  ],
  [
    "Change addresses of pool office",
    "office 풀의 addresses 변경",
    changing({ what: "patch", target: office, patch: { spec: { addresses: ["10.20.64.0/26"] } } }),
    "/pools/office",
  ],
  ["Enter safe mode", "안전 모드 켜기", ["/safe-mode", { isOn: "true" }], "/safe-mode"],
  ["Leave safe mode", "안전 모드 끄기", ["/safe-mode", { isOn: "false" }], "/safe-mode"],
  ["Set peerASN of BGPPeer tor to 64777", "BGPPeer tor의 peerASN 설정: 64777", setAs(64777), "/bgp/tor"],
  ["Delete pool office", "office 풀 삭제", changing({ what: "delete", target: office }), "/pools"],
];

/** Sends the request as a form of the open page would. */
export async function openPreview(page: Page, [action, fields]: Request): Promise<void> {
  const submit = (request: { action: string; fields: Record<string, string> }): void => {
    const form = Object.assign(document.createElement("form"), { method: "post", action: request.action });
    for (const [name, value] of Object.entries(request.fields))
      form.append(Object.assign(document.createElement("input"), { type: "hidden", name, value }));
    document.body.append(form);
    form.submit();
  };
  await Promise.all([page.waitForEvent("load"), page.evaluate(submit, { action, fields })]);
}
