/** The text of an expression that evaluates to the file's default export. See src/build/embedded-scripts.mjs. */
declare module '*?script' {
  const text: string
  export default text
}
