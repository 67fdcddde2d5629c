/** The content security policy of a report. It limits the harm if a value or a log line from the run ever became markup. */
import { type Html, html } from './html.ts'

/**
 * Forbids every request, and every script whose hash is not given. The charts need inline styles, which cannot load anything here.
 * The element must follow the title, because `outputKinds` recognises the reports of all versions by their text up to the title.
 */
export function securityPolicy(scriptHashes: readonly string[] = []): Html {
  const scripts = scriptHashes.length === 0 ? "'none'" : scriptHashes.join(' ')
  const directives = ["default-src 'none'", `script-src ${scripts}`, "style-src 'unsafe-inline'", "base-uri 'none'", "form-action 'none'"]
  return html`<meta http-equiv="Content-Security-Policy" content="${directives.join('; ')}"/>`
}
