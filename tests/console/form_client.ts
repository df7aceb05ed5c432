/** A user without script: opens pages, and sends their forms as a browser does. */

export interface Shown {
  status: number;
  html: string;
  /** Without tags. */
  text: string;
  /** What the page's forms would send. */
  fields: Record<string, string>;
}

const entities = { "&quot;": '"', "&#39;": "'", "&lt;": "<", "&gt;": ">", "&amp;": "&" };
const decoded = (html: string): string => html.replace(/&[#\w]+;/g, (entity) => entities[entity] ?? entity);

export class FormClient {
  private constructor(
    private readonly origin: string,
    private readonly cookie: string,
  ) {}

  static async login(origin: string, token: string, language = "en"): Promise<FormClient> {
    const body = new URLSearchParams({ token });
    const answer = await fetch(`${origin}/login`, {
      method: "POST",
      body,
      headers: { Origin: origin },
      redirect: "manual",
    });
    if (answer.status !== 303) throw new Error(`the login was answered with ${answer.status}`);
    const cookies = answer.headers.getSetCookie().map((cookie) => cookie.split(";")[0]);
    return new FormClient(origin, [...cookies, `metallb_language=${language}`].join("; "));
  }

  /** With `form` it is a POST. */
  request(path: string, form?: Record<string, string>): Promise<Response> {
    return fetch(this.origin + path, {
      ...(form && { method: "POST", body: new URLSearchParams(form) }),
      headers: { Origin: this.origin, Cookie: this.cookie },
      redirect: "manual",
    });
  }

  async open(path: string, form?: Record<string, string>): Promise<Shown> {
    const answer = await this.request(path, form);
    const [html = ""] = /<main.*<\/main>/s.exec(await answer.text()) ?? [];
    const controls = [
      /<input (?![^>]*"checkbox"[^>]*"\/>)[^>]*?name="([^"]+)"[^>]*? value="([^"]*)"/g,
      /<textarea [^>]*?name="([^"]+)"[^>]*>([^<]*)</g,
      /<select [^>]*?name="([^"]+)"(?:(?!<\/select>).)*?<option value="([^"]*)" selected/g,
    ].flatMap((pattern) => [...html.matchAll(pattern)]);
    const fields = Object.fromEntries(controls.map(([, name, value]) => [name, decoded(value)]));
    return { status: answer.status, html, text: decoded(html.replace(/<[^>]+>/g, "")), fields };
  }

  /** Changes fields of the editor, and asks for the preview. */
  preview(editor: Shown, changed: Record<string, string> = {}): Promise<Shown> {
    const fields = Object.entries(changed).map(([path, value]) => [`field:${path}`, value]);
    return this.open("/preview", { ...editor.fields, source: "fields", ...Object.fromEntries(fields) });
  }

  apply(preview: Shown): Promise<Shown> {
    if (preview.status !== 200) throw new Error(`the preview was refused: ${preview.text}`);
    return this.open("/apply", preview.fields);
  }

  async save(editor: Shown, changed?: Record<string, string>): Promise<void> {
    const done = await this.apply(await this.preview(editor, changed));
    if (done.status !== 303) throw new Error(`the change was refused: ${done.text}`);
  }
}
