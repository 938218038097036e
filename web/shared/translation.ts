// Keeps React working on a page that the browser translates.
//
// Translators replace, merge, reorder and rewrite the nodes that React created. React then updates
// text that is no longer in the page, or throws when it removes a node. So this file records the
// children and texts that React gave each element, and restores them just before React changes that
// element. The translator then translates it again. Unchanged elements keep their translation.

const childrenOf = new WeakMap<Node, Node[]>();
const parentOf = new WeakMap<Node, Node>();
const textOf = new WeakMap<Node, string>();

const native = Node.prototype;

// React marks its elements and text nodes with this property, followed by a random suffix.
const isReactNode = (node: Node) => Object.keys(node).some((key) => key.startsWith('__reactFiber$'));

function restoreChildren(parent: Node) {
  const children = childrenOf.get(parent) ?? [];
  for (const child of children) {
    const text = textOf.get(child);
    if (text !== undefined && child.nodeValue !== text) (child as Text).data = text;
  }
  // Additional nodes, such as the icon of a password manager, do no harm.
  const present = [...parent.childNodes].filter((child) => parentOf.get(child) === parent);
  if (children.every((child, index) => child === present[index])) return;
  for (const child of [...parent.childNodes]) if (parentOf.get(child) !== parent) child.remove();
  // Move as few nodes as possible, because an element that is moved loses the focus.
  children.forEach((child, index) => {
    if (parent.childNodes[index] !== child) native.insertBefore.call(parent, child, parent.childNodes[index] ?? null);
  });
}

function restore(element: Node) {
  if (!parentOf.has(element) && !element.isConnected) return;  // React is still building it.
  // A translator may have replaced an inline element, such as a link, with a copy.
  for (let node = element, parent; (parent = parentOf.get(node)); node = parent) {
    if (node.parentNode !== parent) restoreChildren(parent);
  }
  restoreChildren(element);
}

function forget(child: Node) {
  const siblings = childrenOf.get(parentOf.get(child)!);
  siblings?.splice(siblings.indexOf(child), 1);
  parentOf.delete(child);
}

function record(parent: Node, child: Node, next: Node | null) {
  forget(child);
  const children = childrenOf.get(parent) ?? [];
  children.splice(next ? children.indexOf(next) : children.length, 0, child);
  childrenOf.set(parent, children);
  parentOf.set(child, parent);
  if (child instanceof Text && !textOf.has(child)) textOf.set(child, child.data);
}

// The translators of browsers and extensions bypass the page's prototypes, but those of translation
// proxies do not. After a call with a foreign node, the rest of the running script is foreign too.
let foreignScript = false;

function isReactCall(child: Node): boolean {
  if (!foreignScript && !isReactNode(child)) {
    foreignScript = true;
    queueMicrotask(() => { foreignScript = false; });
  }
  return !foreignScript;
}

function insertBefore<Child extends Node>(this: Node, child: Child, next: Node | null): Child {
  if (isReactCall(child)) {
    restore(this);
    record(this, child, next);
  }
  return native.insertBefore.call(this, child, next) as Child;
}

function removeChild<Child extends Node>(this: Node, child: Child): Child {
  if (isReactCall(child)) {
    restore(this);
    forget(child);
  }
  return native.removeChild.call(this, child) as Child;
}

// Intercepts the DOM operations with which React changes children and text nodes. Call it once,
// before the first render.
export function tolerateTranslation() {
  Object.assign(Element.prototype, { insertBefore, removeChild, appendChild(this: Node, child: Node) { return insertBefore.call(this, child, null); } });
  Object.defineProperty(Text.prototype, 'nodeValue', {
    get(this: Text) { return this.data; },
    set(this: Text, text: string | null) {
      const parent = parentOf.get(this);
      if (!foreignScript) {
        if (parent) textOf.set(this, `${text ?? ''}`);
        // React does not insert the text of an element that has no other children.
        const element = parent ?? this.parentNode;
        if (element) restore(element);
      }
      this.data = text ?? '';
    },
  });
  const textContent = Object.getOwnPropertyDescriptor(native, 'textContent')!;
  Object.defineProperty(Element.prototype, 'textContent', {
    ...textContent,
    set(this: Element, text: string | null) {
      if (!foreignScript) restore(this);
      textContent.set!.call(this, text);
    },
  });
}
