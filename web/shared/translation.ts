// Keeps React working on a page that the browser translates.
//
// Translators replace, merge, reorder and rewrite the nodes that React created. React then updates
// text that is no longer in the page, or throws when it removes a node. So this file records the
// children and texts that React gave each element, and restores them just before React changes that
// element. The translator then translates it again. Unchanged elements keep their translation.
//
// The build renames React's DOM operations to those defined here (scripts/react_dom.js). The DOM's own
// methods are not replaced, because a replacement cannot tell React's calls from those of Stripe.js.

const childrenOf = new WeakMap<Node, Node[]>();
const parentOf = new WeakMap<Node, Node>();
const textOf = new WeakMap<Node, string>();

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
    if (parent.childNodes[index] !== child) parent.insertBefore(child, parent.childNodes[index] ?? null);
  });
}

function restore(element: Node) {
  if (!parentOf.has(element) && !element.isConnected) return; // React is still building it.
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

function insertBefore(this: Node, child: Node, next: Node | null = null): Node {
  restore(this);
  record(this, child, next);
  return this.insertBefore(child, next);
}

function removeChild(this: Node, child: Node): Node {
  restore(this);
  forget(child);
  return this.removeChild(child);
}

function setNodeValue(this: Node, text: string) {
  const parent = parentOf.get(this);
  if (parent) textOf.set(this, text);
  // React does not insert the text of an element that has no other children.
  const element = parent ?? this.parentNode;
  if (element) restore(element);
  this.nodeValue = text;
}

function setTextContent(this: Node, text: string) {
  restore(this);
  this.textContent = text;
}

// Defines the operations with which React changes children and text nodes. Call it once, before the
// first render, which fails without them.
export function tolerateTranslation() {
  Object.defineProperties(Node.prototype, {
    reactAppendChild: { value: insertBefore },
    reactInsertBefore: { value: insertBefore },
    reactRemoveChild: { value: removeChild },
    reactNodeValue: { set: setNodeValue },
    reactTextContent: { set: setTextContent },
  });
}
