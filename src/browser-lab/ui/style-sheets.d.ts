/** The bundler collects imported style sheets into the page's style. */
declare module '*.css'
