// The entry file of the command line, copied into each build as cli.cjs. It is CommonJS, which spares the start of the ES module loader.
const { Script } = require('node:vm')
const load = require('./chunk-loader.cjs')

/** The header of a code cache has a hash of V8's flags. An entry that is written after a flag has changed would be rejected for good. */
const emptyCache = () => new Script('').createCachedData()
const cacheAtStart = emptyCache()

// A command that failed or was interrupted exits at once.
process.on('exit', (code) => code === 0 && emptyCache().equals(cacheAtStart) && load.updateUserCache())

module.exports = load('./chunk-cli.cjs')
