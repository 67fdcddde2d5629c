// Generates THIRD-PARTY.txt. Paths are relative to the project root.
import { readdirSync, readFileSync } from 'node:fs'

/** Matches up to the last `node_modules`, since a package can be installed inside another. */
const PACKAGE_FOLDER = /^(?:.*\/)?node_modules\/(?:@[^/]+\/)?[^/]+/
const NOTICE_FILE = /^(?:licen[cs]e|copying|notice)/i

/** Returns the name, version and licence text of each package that one of the files belongs to. */
export function licenceNotices(files) {
  const folders = new Set(files.flatMap((file) => PACKAGE_FOLDER.exec(file) ?? []))
  // One version of a package can be installed in several folders.
  const notices = new Set([...folders].map(noticeOf))
  return [...notices].sort().join(`\n${'-'.repeat(80)}\n\n`)
}

function noticeOf(folder) {
  const about = JSON.parse(readFileSync(`${folder}/package.json`, 'utf8'))
  const texts = readdirSync(folder)
    .filter((name) => NOTICE_FILE.test(name))
    .map((name) => readFileSync(`${folder}/${name}`, 'utf8').trim())
  const text = texts.length === 0 ? licenceOf(about) : texts.join('\n\n')
  return `${about.name} ${about.version} (${about.license ?? 'see below'})\n\n${text}\n`
}

/** Generates the licence text for a package that declares MIT but ships no licence file. */
function licenceOf({ name, author, license }) {
  if (license !== 'MIT') throw new Error(`${name} has no licence file to ship`)
  const holder = typeof author === 'string' ? author : (author?.name ?? `the authors of ${name}`)
  const mit = readFileSync('LICENSE', 'utf8')
  const terms = mit.slice(mit.indexOf('Permission is hereby granted')).trim()
  return `MIT License\n\nCopyright (c) ${holder}\n\n${terms}`
}
