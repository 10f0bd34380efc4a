// Browsers refuse to start a web worker from a file: URL. This runs the search worker in a hidden frame instead, so that search
// works without a web server. Unless a script has this name, the theme's offline plugin loads one from the internet.
if (location.protocol === "file:") {
  window.Worker = class extends EventTarget {
    #scope;

    constructor(url) {
      super();
      const frame = document.body.appendChild(document.createElement("iframe"));
      frame.hidden = true;
      frame.srcdoc = `<script src="${url}"></script>`;
      this.#scope = new Promise((resolve) => {
        frame.onload = () => {
          frame.contentWindow.postMessage = (data) => this.dispatchEvent(new MessageEvent("message", { data }));
          resolve(frame.contentWindow);
        };
      });
    }

    postMessage(data) {
      this.#scope.then((scope) => scope.dispatchEvent(new MessageEvent("message", { data })));
    }
  };
}
