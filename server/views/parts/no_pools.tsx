/** @jsxImportSource hono/jsx */
import { may, t } from "../reader.ts";
import { Code } from "./blocks.tsx";

/** The way into an empty cluster. */
export function NoPools() {
  return (
    <div class="welcome">
      <h2>{t("setup.welcome")}</h2>
      <p>{t("setup.welcomeHint")}</p>
      {may("create", { kind: "IPAddressPool" }) ? (
        <p class="actions">
          <a class="button primary" href="/setup">
            {t("setup.start")}
          </a>
          <a href="/setup?protocol=bgp">{t("setup.startBgp")}</a>
        </p>
      ) : (
        <p class="muted">{t("setup.forbidden")}</p>
      )}
      <details>
        <summary class="muted">{t("setup.kubectl")}</summary>
        <Code text={command} />
      </details>
    </div>
  );
}

const command = `kubectl apply -f - <<'EOF'
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: { name: first-pool, namespace: metallb-system }
spec: { addresses: [192.168.1.240-192.168.1.250] }
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: { name: example, namespace: metallb-system }
EOF`;
