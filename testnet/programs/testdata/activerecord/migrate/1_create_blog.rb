class CreateBlog < ActiveRecord::Migration[6.1]
  def change
    create_table :articles, comment: "What the blog publishes" do |t|
      t.string :title, null: false
      t.text :body, comment: "Markdown"
      t.integer :status, default: 0, null: false
      t.integer :comments_count, default: 0
      t.integer :lock_version, default: 0
      t.decimal :price, precision: 8, scale: 2, default: 0
      t.boolean :featured, default: false
      t.text :labels, array: true, default: []
      t.jsonb :details, default: {}
      t.uuid :token, default: -> { "gen_random_uuid()" }
      t.date :day
      t.timestamps precision: 3
    end
    create_table :comments do |t|
      t.string :author, limit: 40, null: false, default: "nobody"
      t.references :article, null: false, foreign_key: {on_delete: :cascade}
    end
    create_table(:labels) { |t| t.string :name, index: {unique: true} }
  end
end
