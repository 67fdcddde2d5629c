/** Repairs unambiguous mistakes in a lab file's front matter so that it parses as YAML, without changing line numbers. */
import { normalizeForComparison, toAsciiPunctuation } from '../parser/unicode-normalizer.ts'

const FREE_TEXT_KEYS = ['title', 'cure']

export function normalizeFrontMatter(text: string): string {
  /** Whether the last key had no value on its own line, so that the indented lines after it are its value. */
  let inNestedValue = false
  return text
    .split('\n')
    .map((line) => {
      const normalized = normalizeForComparison(line).replaceAll('\t', ' ')
      const [, indent = '', word = '', given = ''] = /^(\s*)([\p{L}\w][\p{L}\w-]*)\s*[:：](.*)$/u.exec(normalized) ?? []
      if (word === '' || (inNestedValue && indent !== '')) return normalized
      const value = given.trim()
      inNestedValue = /^(?:[|>][+-]?\d?)?\s*(?:#.*)?$/.test(value)
      const key = toAsciiPunctuation(word).toLowerCase()
      return inNestedValue ? `${key}: ${value}` : `${key}: ${FREE_TEXT_KEYS.includes(key) ? quoteFreeText(value) : normalizeSetting(value)}`
    })
    .join('\n')
}

/** Quotes a value so that YAML reads it as a string. A trailing `# comment` is dropped. */
function quoteFreeText(written: string): string {
  const quoted = /^(?:"(?:\\.|[^"\\])*"|'(?:''|[^'])*'|\[.*\]|\{.*\})\s*(?:#.*)?$/
  if (quoted.test(written)) return written
  const value = written.replace(/\s+#\s.*$/, '')
  return JSON.stringify(/^[“„”«»](.+)[”“»«]$/.exec(value)?.[1] ?? value)
}

function normalizeSetting(value: string): string {
  const plain = toAsciiPunctuation(value).replace(/[“”„‟«»]/g, '"')
  return plain.startsWith('{') ? plain.replace(/([{,]\s*[\w-]+)\s*:(?=\S)/g, '$1: ') : plain
}
