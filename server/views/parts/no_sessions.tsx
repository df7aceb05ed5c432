/** @jsxImportSource hono/jsx */
import { t } from "../reader.ts";
import { Empty } from "./empty.tsx";

export function NoSessions({ search }: { search: string }) {
  if (search !== "") return <Empty title={t("search.nothing", { search })} />;
  return (
    <Empty title={t("bgp.none")} command={peerCommand}>
      <p>{t("bgp.noneHint")}</p>
    </Empty>
  );
}

const peerCommand = `kubectl apply -f - <<'EOF'
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: { name: router, namespace: metallb-system }
spec: { myASN: 64512, peerASN: 64513, peerAddress: 192.168.1.1 }
---
apiVersion: metallb.io/v1beta1
kind: BGPAdvertisement
metadata: { name: example, namespace: metallb-system }
EOF`;
