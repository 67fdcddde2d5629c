/** Declares a module of markdown-it that its published types omit. */
declare module 'markdown-it/lib/rules_block/html_block.mjs' {
  import type { RuleBlock } from 'markdown-it/lib/parser_block.mjs'

  const rule: RuleBlock
  export default rule
}
