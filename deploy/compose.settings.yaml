# Adds the owner's shop settings and legal pages to compose.yaml; see docs/deploy/compose.md.
services:
  orchestrator:
    environment:
      BOOKSTORE_SHOP_SETTINGS: /etc/bookstore/shop/shop.toml
    # A mount of the file alone would not follow an editor's replacement of it.
    volumes: ["${BOOKSTORE_SETTINGS_FOLDER:?set it to the folder of shop.toml}:/etc/bookstore/shop:ro"]
