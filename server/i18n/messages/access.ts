export const en = {
  "scope.title": "Your account may not see this page",
  "scope.only": "This page shows the whole cluster. Your account may see the Services in: {namespaces}.",

  "login.title": "Log in",
  "login.token": "Kubernetes bearer token",
  "login.hint": "To make an account that may change the configuration, and print its token:",
  "login.viewerHint": "For an account that only reads, use the role {role}.",
  "login.sandboxHint": "The sandbox prints a link that logs in by itself.",
  "login.required": "Enter a token.",
  "login.refused":
    "The API server does not accept this token. It may have expired, or belong to another cluster.",
  "login.linkUsed":
    "This login link was used already, or is too old: each one logs in once. Get a new one with “metallb sandbox login” (in a copy of the source: ./run sandbox login), or log in with a token.",
  "login.forbidden": "The token is valid, but {username} may not list Services.",
  "login.limited": "Too many failed attempts. The next one is possible in {seconds} s.",
  "login.away": "The API server does not answer, so the token cannot be checked. Try again in a moment.",
  "logout.pending":
    "This browser is logged out, but the API server has not stored the logout. Until it has, a copy of the session cookie may still work.",
  "login.proxyRefused":
    "The API server does not accept the token that the proxy sent. It may have expired, or the cluster does not trust its issuer.",

  "logout.proxy": "You are logged in through a proxy. Log out there to end your session.",
  "logout.atProxy": "Log out at the proxy",
  "login.expired": "Your login has expired.",
  "expired.meaning": "Your input stays on this page. Log in again, and continue here.",
  "expired.token": "New token",
  "expired.logIn": "Renew the login",
  "expired.newTab": "Open the login page in a new tab",
} as const;

export const ko: Record<keyof typeof en, string> = {
  "scope.title": "이 페이지를 볼 권한이 없습니다",
  "scope.only":
    "클러스터 전체를 보여 주는 페이지입니다. 이 계정이 볼 수 있는 서비스의 네임스페이스: {namespaces}",

  "login.title": "로그인",
  "login.token": "Kubernetes 베어러 토큰",
  "login.hint": "설정을 변경할 수 있는 계정을 만들고 토큰을 출력하려면:",
  "login.viewerHint": "읽기 전용 계정에는 {role} 역할을 사용하세요.",
  "login.sandboxHint": "샌드박스는 바로 로그인되는 링크를 출력합니다.",
  "login.required": "토큰을 입력하세요.",
  "login.refused":
    "API 서버가 이 토큰을 받아들이지 않습니다. 만료되었거나 다른 클러스터의 토큰일 수 있습니다.",
  "login.linkUsed":
    "이미 사용했거나 만료된 로그인 링크입니다. 링크는 한 번만 쓸 수 있습니다. “metallb sandbox login”(소스 폴더에서는 ./run sandbox login)으로 새 링크를 받거나 토큰으로 로그인하세요.",
  "login.forbidden": "유효한 토큰이지만 {username} 계정에는 서비스를 조회할 권한(list services)이 없습니다.",
  "login.limited": "로그인 실패가 너무 많습니다. {seconds}초 뒤에 다시 시도할 수 있습니다.",
  "login.away": "API 서버가 응답하지 않아 토큰을 확인할 수 없습니다. 잠시 뒤 다시 시도하세요.",
  "logout.pending":
    "이 브라우저에서는 로그아웃했지만 API 서버에 로그아웃이 저장되지 않았습니다. 저장될 때까지는 세션 쿠키의 사본이 유효할 수 있습니다.",
  "login.proxyRefused":
    "프록시가 보낸 토큰을 API 서버가 받아들이지 않습니다. 만료되었거나 클러스터가 발급자를 신뢰하지 않을 수 있습니다.",

  "logout.proxy": "프록시를 통해 로그인되어 있습니다. 세션을 끝내려면 프록시에서 로그아웃하세요.",
  "logout.atProxy": "프록시에서 로그아웃",
  "login.expired": "로그인이 만료되었습니다.",
  "expired.meaning": "입력한 내용은 이 페이지에 남아 있습니다. 다시 로그인한 뒤 여기서 계속하세요.",
  "expired.token": "새 토큰",
  "expired.logIn": "로그인 갱신",
  "expired.newTab": "새 탭에서 로그인 페이지 열기",
};
