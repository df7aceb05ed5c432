/** Files of `public/` are imported as text (`with { type: "text" }`), so that they are part of the bundle. */
declare module "*.css" {
  const text: string;
  export default text;
}
declare module "*.svg" {
  const text: string;
  export default text;
}
declare module "*.js" {
  const text: string;
  export default text;
}
