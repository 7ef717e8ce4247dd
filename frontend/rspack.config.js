// The default IDs are hashes that include the path of the clone, so the committed files would not be reproducible.
module.exports = { optimization: { moduleIds: "natural", chunkIds: "natural" } };
