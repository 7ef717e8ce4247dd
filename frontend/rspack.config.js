module.exports = {
  optimization: {
    // The default IDs are hashes that include the path of the clone, so the committed files would not be reproducible.
    moduleIds: "natural",
    chunkIds: "natural",
    // third-party-licenses.json would omit the packages that are merged into another module.
    concatenateModules: false,
  },
};
