/** Parses the JavaScript that Node runs. */
import { type Options, Parser, type Program, type TokenType, tokTypes } from 'acorn'

/** The members of acorn's parser that its plugins use. Its declarations leave them out. */
interface ParserState {
  type: TokenType
  isContextual(name: string): boolean
  canInsertSemicolon(): boolean
  parseWithClause(): unknown
}

/** Reads `assert { type: 'json' }`, the older spelling of `with { type: 'json' }`, which packages and tsx still use. */
function importAssertions(Base: typeof Parser): typeof Parser {
  return class extends (Base as unknown as new () => ParserState) {
    override parseWithClause(): unknown {
      if (this.isContextual('assert') && !this.canInsertSemicolon()) this.type = Reflect.get(tokTypes, '_with')
      return super.parseWithClause()
    }
  } as unknown as typeof Parser
}

const NodeParser = Parser.extend(importAssertions)

/** Throws SyntaxError. */
export function parseJavaScript(code: string, options: Omit<Options, 'ecmaVersion'>): Program {
  return NodeParser.parse(code, { ecmaVersion: 'latest', allowReturnOutsideFunction: true, locations: true, ...options })
}
