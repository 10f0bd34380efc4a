// The theme searches for each word as a prefix, so the "a" of "how do I add a link?" would match "access" and "alerts".
// This removes such words from each query on its way to the search worker.
{
  const filler = new Set(
    ("a an and are as at be by can could did do does for from has have how i if in is it my no not of on or should so the " +
      "this to was we what when where which why will with").split(" "));
  const send = Worker.prototype.postMessage;
  Worker.prototype.postMessage = function (message) {
    if (typeof message.data !== "string") return send.call(this, message);
    const words = message.data.toLowerCase().split(/[\s?]+/).filter((word) => word && !filler.has(word));
    // The query parser splits a name such as no-quorum-policy at its hyphens. A boosted pattern finds the whole name.
    const names = words.filter((word) => /^\w+(-\w+)+$/.test(word)).map((name) => name.replaceAll("-", "*") + "^100");
    const query = [...words, ...names].join(" ");
    return send.call(this, { ...message, data: query || message.data });
  };
}
