// Generates THIRD-PARTY.txt. Paths are relative to the project root.
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

/** Matches up to the last `node_modules`, since a package can be installed inside another. */
const PACKAGE_FOLDER = /^(?:.*\/)?node_modules\/(?:@[^/]+\/)?[^/]+/
const LICENCE_FILE = /^(?:\w+[-_])?(?:(?:un)?licen[cs]e|copying)/i
const NOTICE_FILE = /^(?:notice|copyright|third[-_]?party)/i
const CODE_FILE = /\.(?:[cm]?[jt]sx?|css|map)$/
/** A file that the package's own bundler may have written. */
const PREBUILT_FILE = /\/(?:dist|umd)\/|\.(?:min|umd|bundle)\.[cm]?js$/
/** Comments that begin a line, and those that minifiers keep. Elsewhere, the same characters can be part of a string. */
const COMMENT = /(?:^[ \t]*\/\*|\/\*!)[\s\S]*?\*\/|(?:^[ \t]*\/\/.*(?:\r?\n|$))+/gm
const COPYRIGHT = /(?:[Cc]opyright:? +(?:\([Cc]\)|©|\d{4}|[A-Z])|(?:\([Cc]\)|©) \d{4}).*/g

/** Returns the name, version and licence text of each package that one of the files belongs to, or may contain. */
export function licenceNotices(files) {
  const packages = packagesOf(files)
  const notices = packages.map((bundled) => noticeOf(bundled, bundled.title))
  const titles = new Set(packages.map(({ title }) => title))
  for (const outer of packages.filter(({ isPrebuilt }) => isPrebuilt))
    for (const inner of inlinedIn(outer, titles)) notices.push(noticeOf(inner, `${inner.title}, which ${outer.about.name} may contain`))
  return notices.sort().join(`\n${'-'.repeat(80)}\n\n`)
}

function packagesOf(files) {
  const byTitle = new Map()
  for (const file of [...new Set(files)].sort()) {
    const folder = PACKAGE_FOLDER.exec(file)?.[0]
    if (folder === undefined) continue
    // One version of a package can be installed in several folders.
    const found = packageAt(folder)
    const known = byTitle.get(found.title) ?? found
    byTitle.set(known.title, known)
    if (CODE_FILE.test(file)) known.sources.push(readFileSync(file, 'utf8'))
    known.isPrebuilt ||= PREBUILT_FILE.test(file.slice(folder.length))
  }
  return [...byTitle.values()]
}

function packageAt(folder) {
  const about = JSON.parse(readFileSync(`${folder}/package.json`, 'utf8'))
  return { folder, about, title: `${about.name} ${about.version}`, sources: [], isPrebuilt: false }
}

/**
 * Yields the dependencies that a package declares but does not import, with theirs, and adds them to `titles`. Its bundler may have
 * copied them into its files. It may also just not use them there, but a needless notice does no harm.
 */
function* inlinedIn({ folder, about, sources }, titles) {
  for (const name of Object.keys(about.dependencies ?? {})) {
    const imported = new RegExp(`(?:from|import|require)[ (]*['"]${name.replaceAll('.', '\\.')}['"/]`)
    if (name.startsWith('@types/') || sources.some((source) => imported.test(source))) continue
    const inner = findPackage(name, folder)
    if (inner === undefined || titles.has(inner.title)) continue
    titles.add(inner.title)
    yield inner
    yield* inlinedIn(inner, titles)
  }
}

function findPackage(name, from) {
  const folder = join(from, 'node_modules', name)
  if (existsSync(`${folder}/package.json`)) return packageAt(folder)
  return dirname(from) === from ? undefined : findPackage(name, dirname(from))
}

function noticeOf({ folder, about, sources }, heading) {
  const comments = sources.flatMap((source) => source.match(COMMENT) ?? []).filter((comment) => copyrightsIn(comment).length > 0)
  const texts = readFiles(folder, LICENCE_FILE)
  if (texts.length === 0) texts.push(licenceOf(about, [...readFiles(folder, /^readme/i), ...comments]))
  texts.push(...readFiles(folder, NOTICE_FILE))
  // The build strips comments. Keep each one that has a further copyright line, as a whole, since it can have its own terms.
  for (const comment of comments)
    if (copyrightsIn(comment).some((line) => !texts.some((text) => text.includes(line)))) texts.push(comment.trim())
  return `${heading} (${about.license ?? 'see below'})\n\n${texts.join('\n\n')}\n`
}

function readFiles(folder, pattern) {
  return readdirSync(folder, { withFileTypes: true })
    .filter((entry) => !entry.isDirectory() && pattern.test(entry.name) && !CODE_FILE.test(entry.name))
    .map(({ name }) => readFileSync(`${folder}/${name}`, 'utf8').trim())
}

function copyrightsIn(text) {
  return (text.match(COPYRIGHT) ?? []).map((line) => line.replace(/\*+\/$/, '').trim())
}

/** Generates the licence text for a package that declares MIT but ships no licence file. The holders in `texts` outrank its author. */
function licenceOf({ name, author, license }, texts) {
  if (license !== 'MIT') throw new Error(`${name} has no licence file to ship`)
  const holder = typeof author === 'string' ? author : (author?.name ?? `the authors of ${name}`)
  const copyrights = [...new Set(texts.flatMap(copyrightsIn))].join('\n') || `Copyright (c) ${holder}`
  const mit = readFileSync('LICENSE', 'utf8')
  const terms = mit.slice(mit.indexOf('Permission is hereby granted')).trim()
  return `MIT License\n\n${copyrights}\n\n${terms}`
}
